package terrane.frontend.protocol.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

import terrane.core.TerraneException;
import terrane.core.access.Credentials;
import terrane.core.http.HttpCredentials;
import terrane.core.table.TableName;
import terrane.frontend.protocol.http.HttpError;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;

/// The headers of a call and where it comes from, which make its session.
record GrpcCall(Metadata headers, InetSocketAddress peer) {
    private static final Context.Key<GrpcCall> CURRENT = Context.key("terrane-call");

    /// Flight's drivers log in once, and then send the token that they got. This one is followed by
    /// their own credentials, so that every frontend accepts it, and none after a change of the
    /// password.
    private static final String BEARER = "Bearer basic.";

    private static final String BASIC = "Basic ";

    /// Only on the thread on which gRPC calls a service.
    static GrpcCall current() {
        return CURRENT.get();
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(key(name))).filter(text -> !text.isEmpty());
    }

    Session session(PortContext context) throws IOException, InterruptedException {
        return session(context, Optional.empty(), Optional.empty());
    }

    /// @param given what a message says instead of the headers, as does `database`
    Session session(PortContext context, Optional<Credentials> given, Optional<String> database)
            throws IOException, InterruptedException {
        var credentials =
                given.orElseGet(() ->
                        HttpCredentials.of(
                                name ->
                                        header(name)
                                                .map(text ->
                                                        text.contains(" ")
                                                                ? text.replace(BEARER, BASIC)
                                                                : BASIC + text),
                                _ -> Optional.empty()));
        var host = peer.getAddress().getHostAddress();
        var login = context.login();
        var client =
                login.client(
                        credentials.claimedUser().orElse(""),
                        "grpc[%s:%d]".formatted(host, peer.getPort()),
                        users -> login.authenticator().login(users, credentials, host));
        var schema =
                database.or(() -> header("x-greptime-db-name"))
                        .or(() -> header("database"))
                        .orElse(TableName.SCHEMA);
        var timeout =
                header("x-greptime-timeout")
                        .map(text -> Session.parseTimeout("x-greptime-timeout", text));
        var session =
                new Session(
                        client,
                        context.executor().database(schema),
                        timeout.orElse(context.timeout()));
        header("x-greptime-timezone").ifPresent(session::setTimeZone);
        session.readPreferenceFrom(this::header);
        return session;
    }

    /// The work of a call.
    interface Work<T> {
        T run() throws IOException, InterruptedException;
    }

    /// @throws StatusRuntimeException whatever fails
    static <T> T answer(Work<T> work) {
        try {
            return work.run();
        } catch (TerraneException e) {
            throw status(e);
        } catch (IOException e) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("malformed message: " + e.getMessage())
                    .withCause(e)
                    .asRuntimeException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
    }

    private static StatusRuntimeException status(TerraneException e) {
        var error = HttpError.of(e);
        var status =
                switch (error.status()) {
                    case 400, 413 -> Status.INVALID_ARGUMENT;
                    case 401, 429 -> Status.UNAUTHENTICATED;
                    case 403 -> Status.PERMISSION_DENIED;
                    case 404 -> Status.NOT_FOUND;
                    case 408 -> Status.DEADLINE_EXCEEDED;
                    case 409 -> Status.ALREADY_EXISTS;
                    case 503 -> Status.UNAVAILABLE;
                    default -> Status.UNKNOWN;
                };
        var trailers = new Metadata();
        trailers.put(key("x-greptime-err-code"), Integer.toString(error.code()));
        return status.withDescription(error.text()).withCause(e).asRuntimeException(trailers);
    }

    /// Provides [#current].
    static final class Interceptor implements ServerInterceptor {
        @Override
        public <A, B> ServerCall.Listener<A> interceptCall(
                ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
            var peer =
                    (InetSocketAddress)
                            Objects.requireNonNull(
                                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            return Contexts.interceptCall(
                    Context.current().withValue(CURRENT, new GrpcCall(headers, peer)),
                    call,
                    headers,
                    next);
        }
    }

    /// Refuses strangers before Flight reads a message of theirs, and answers its handshake.
    record FlightLogin(PortContext context) implements ServerInterceptor {
        @Override
        public <A, B> ServerCall.Listener<A> interceptCall(
                ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
            try {
                var _ = answer(() -> current().session(context));
                if (!"Handshake".equals(call.getMethodDescriptor().getBareMethodName())) {
                    return next.startCall(call, headers);
                }
                call.sendHeaders(token());
                call.close(Status.OK, token());
            } catch (StatusRuntimeException e) {
                call.close(e.getStatus(), new Metadata());
            }
            return new ServerCall.Listener<>() {};
        }

        private static Metadata token() {
            var reply = new Metadata();
            current()
                    .header("authorization")
                    .ifPresent(
                            text -> reply.put(key("authorization"), text.replace(BASIC, BEARER)));
            return reply;
        }
    }
}
