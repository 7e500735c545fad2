package terrane.frontend.protocol.grpc;

import com.google.protobuf.UInt32Value;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.core.access.Credentials;
import terrane.core.bytes.ByteWriter;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.sql.parse.TableOptions;
import terrane.wire.message.FrontendRequest;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Takes the rows of GreptimeDB's ingesters, in single requests and in streams.
final class IngesterService {
    private static final String NAME = "greptime.v1.GreptimeDatabase";
    private static final String HEALTH = "greptime.v1.HealthCheck";
    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

    /// Decoded values take about so many times the memory of their message.
    private static final long EXPANSION = 8;

    // The fields of `GreptimeRequest`.
    private static final int HEADER = 1;
    private static final int ROW_INSERTS = 6;
    private static final int ROW_DELETES = 7;

    private final PortContext context;

    IngesterService(PortContext context) {
        this.context = context;
    }

    static MethodDescriptor<byte[], byte[]> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.newBuilder(new Unparsed(), new Unparsed())
                .setFullMethodName(name)
                .setType(type)
                .build();
    }

    static ServerServiceDefinition health() {
        return ServerServiceDefinition.builder(HEALTH)
                .addMethod(
                        method(HEALTH + "/HealthCheck", MethodDescriptor.MethodType.UNARY),
                        ServerCalls.asyncUnaryCall((_, reply) -> {
                            reply.onNext(new byte[0]);
                            reply.onCompleted();
                        }))
                .build();
    }

    /// A single request looks like a stream of one.
    ServerServiceDefinition definition() {
        var service = ServerServiceDefinition.builder(NAME);
        for (var name : List.of("/Handle", "/HandleRequests")) {
            service.addMethod(
                    method(NAME + name, MethodDescriptor.MethodType.CLIENT_STREAMING),
                    ServerCalls.asyncClientStreamingCall(Requests::new));
        }
        return service.build();
    }

    /// Reserves memory for what a message is decoded to.
    static MemoryLimiter.Reservation reserve(PortContext context, long bytes)
            throws InterruptedException {
        return context.budget().reserve(bytes, context.clock(), MEMORY_TIMEOUT);
    }

    private long handle(ProtoMessage request) throws IOException, InterruptedException {
        var session = session(request.message(HEADER));
        boolean isDelete = request.all(ROW_INSERTS).isEmpty();
        if (isDelete && request.all(ROW_DELETES).isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "this service inserts and deletes rows; send statements by Flight SQL or HTTP");
        }
        var parts = request.message(isDelete ? ROW_DELETES : ROW_INSERTS).all(1);
        try {
            return write(parts, request.length(), session, isDelete);
        } catch (TerraneException.Rejected | IOException e) {
            boolean isPartly =
                    e instanceof TerraneException failure
                            && failure.code() == ErrorCode.PARTLY_WRITTEN;
            if (!isDelete && !isPartly) {
                report(parts, session, String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    /// A request is all or nothing. The reason may concern any of its tables, so with several the
    /// entry is one of the database.
    private void report(List<ProtoMessage> parts, Session session, String reason)
            throws IOException {
        var tables = new TreeSet<String>();
        long rows = 0;
        for (var part : parts) {
            tables.add(part.text(1));
            rows += part.message(2).all(2).size();
        }
        context.writes()
                .refused()
                .add(
                        RefusedRows.Protocol.GRPC,
                        session.client(),
                        TableName.of(session.schema(), tables.size() == 1 ? tables.first() : ""),
                        reason,
                        "rows of " + String.join(", ", tables),
                        rows);
    }

    private long write(List<ProtoMessage> parts, int bytes, Session session, boolean isDelete)
            throws IOException, InterruptedException {
        var writes = context.writes();
        var deadline = writes.deadline();
        var bound = new ArrayList<TableRows>();
        try (var _ = reserve(context, EXPANSION * bytes)) {
            var tables = new ArrayList<IngesterRows>();
            for (var part : parts) {
                tables.add(new IngesterRows(part));
            }
            var provided = provide(tables, session, isDelete, deadline).iterator();
            for (var rows : tables) {
                bound.add(rows.bind(provided.next(), isDelete, context.clock().now()));
            }
        }
        return writes.write(session.client(), bound, deadline);
    }

    private Session session(ProtoMessage header) throws IOException, InterruptedException {
        var basic = header.message(3).message(1);
        var token = header.message(3).message(2).text(1);
        Optional<Credentials> credentials =
                basic.length() > 0
                        ? Optional.of(
                                new Credentials.Password(basic.text(1), new Secret(basic.text(2))))
                        : Optional.of(token)
                                .filter(text -> !text.isEmpty())
                                .map(text -> new Credentials.Token(new Secret(text)));
        var database =
                Stream.of(header.text(4), header.text(2))
                        .filter(name -> !name.isEmpty())
                        .findFirst();
        return GrpcCall.current().session(context, credentials, database);
    }

    private List<Table> provide(
            List<IngesterRows> parts, Session session, boolean isDelete, WriteDeadline deadline)
            throws InterruptedException {
        var hints = TableOptions.hints(GrpcCall.current()::header);
        if ("false".equals(hints.remove("auto_create_table")) || isDelete) {
            var existing = new ArrayList<Table>();
            for (var rows : parts) {
                existing.add(
                        context.writes()
                                .existing(
                                        session.client(),
                                        TableName.of(session.schema(), rows.table())));
            }
            return existing;
        }
        var wanted = new ArrayList<FrontendRequest.CreateTable>();
        for (var rows : parts) {
            var name = TableName.of(session.schema(), rows.table());
            var schema = TableOptions.schema(rows.columns(), new TreeMap<>(hints));
            wanted.add(
                    new FrontendRequest.CreateTable(
                            name, schema, PartitionRule.SINGLE, schema.options(), true));
        }
        return context.writes().provide(session.client(), wanted, deadline);
    }

    /// A `GreptimeResponse`: a header with an empty status, which means success, and the rows.
    private static byte[] success(long rows) {
        var out =
                new ByteWriter()
                        .u8(ProtoMessage.sizedTag(1))
                        .bytes(new byte[] {(byte) ProtoMessage.sizedTag(1), 0});
        return out.u8(ProtoMessage.sizedTag(2))
                .bytes(UInt32Value.of((int) rows).toByteArray())
                .toBytes();
    }

    /// gRPC reads the next request only when this has written the last one.
    private final class Requests implements StreamObserver<byte[]> {
        private final StreamObserver<byte[]> reply;
        private long rows;
        private boolean hasFailed;

        Requests(StreamObserver<byte[]> reply) {
            this.reply = reply;
        }

        @Override
        public void onNext(byte[] request) {
            try {
                if (!hasFailed) {
                    rows +=
                            GrpcCall.answer(
                                    () -> handle(new ProtoMessage(request, 0, request.length)));
                }
            } catch (StatusRuntimeException e) {
                hasFailed = true;
                reply.onError(
                        rows == 0
                                ? e
                                : e.getStatus()
                                        .augmentDescription(
                                                "earlier requests of this stream wrote "
                                                        + rows
                                                        + " rows")
                                        .asRuntimeException(e.getTrailers()));
            }
        }

        @Override
        public void onError(Throwable cancelled) {
            hasFailed = true;
        }

        @Override
        public void onCompleted() {
            if (!hasFailed) {
                reply.onNext(success(rows));
                reply.onCompleted();
            }
        }
    }

    private static final class Unparsed implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            return GrpcCall.answer(message::readAllBytes);
        }
    }
}
