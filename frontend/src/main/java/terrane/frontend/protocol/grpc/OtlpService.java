package terrane.frontend.protocol.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;

import terrane.frontend.protocol.otlp.OtlpSizes;
import terrane.frontend.protocol.otlp.OtlpWriter;
import terrane.frontend.protocol.tcp.PortContext;

import java.io.IOException;

/// Takes the requests of OpenTelemetry's exporters.
record OtlpService(PortContext context, OtlpWriter writer) {
    ServerServiceDefinition definition(OtlpWriter.Signal signal) {
        return ServerServiceDefinition.builder(signal.service())
                .addMethod(
                        IngesterService.method(
                                signal.service() + "/Export", MethodDescriptor.MethodType.UNARY),
                        ServerCalls.asyncUnaryCall((request, reply) -> {
                            try {
                                reply.onNext(GrpcCall.answer(() -> export(signal, request)));
                                reply.onCompleted();
                            } catch (StatusRuntimeException e) {
                                reply.onError(e);
                            }
                        }))
                .build();
    }

    private byte[] export(OtlpWriter.Signal signal, byte[] request)
            throws IOException, InterruptedException {
        var call = GrpcCall.current();
        var session = call.session(context);
        try (var _ = IngesterService.reserve(context, OtlpSizes.ofMessage(request.length))) {
            return writer.write(signal.decode(request), session, call::header).toByteArray();
        }
    }
}
