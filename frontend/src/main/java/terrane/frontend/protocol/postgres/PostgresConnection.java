package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.frontend.protocol.tcp.ConnectionListener;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLSocket;

/// One connection of a client, from its start to its end. It reads a message, carries it out and
/// writes the replies, one after the other.
public final class PostgresConnection implements ConnectionListener.Handler {
    /// As PostgreSQL has it.
    private static final int START_BYTES_MAX = 10_000;

    /// Enough for the longest statement that the parser takes, with four bytes for each character.
    private static final int MESSAGE_BYTES_MAX = 17 << 20;

    /// Smaller messages are not counted. With the most connections they take 64 MiB.
    private static final int COUNTED_BYTES_MIN = 64 << 10;

    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    private static final int SSL_REQUEST = 80_877_103;
    private static final int GSS_REQUEST = 80_877_104;
    private static final int CANCEL_REQUEST = 80_877_102;
    private static final int VERSION_3 = 3 << 16;

    /// The first byte of a client that begins with TLS at once.
    private static final int TLS_HANDSHAKE = 0x16;

    private final PortContext context;
    private final ConnectionListener listener;
    private final Socket socket;
    private final int process;

    /// A secret that a client must know to cancel a query of this connection.
    private final int key = (int) Randomness.system().nextLong();

    private InputStream stream;
    private ClientOutput output;
    private boolean isEncrypted;
    private volatile @Nullable MessageHandler handler;
    private volatile boolean isIdle;
    private volatile boolean isStopping;

    /// @param process number of this connection
    public PostgresConnection(
            PortContext context, ConnectionListener listener, Socket socket, int process)
            throws IOException {
        this.context = context;
        this.listener = listener;
        this.socket = socket;
        this.process = process;

        this.stream = socket.getInputStream();
        this.output = new ClientOutput(socket.getOutputStream());
    }

    private void cancel(int givenKey) {
        var open = handler;
        if (open != null && key == givenKey) {
            open.cancel();
        }
    }

    @Override
    public void refuse() throws IOException {
        end(new PostgresError("53300", "sorry, too many clients already", 0));
    }

    @Override
    public void stop() throws IOException {
        isStopping = true;
        if (isIdle) {
            socket.shutdownInput();
        }
    }

    @Override
    public void serve() throws IOException, InterruptedException {
        try {

            socket.setSoTimeout((int) LOGIN_TIMEOUT.toMillis());
            var parameters = start();
            if (parameters.isPresent()) {
                // The login reads past this buffer, which is empty until then.
                var in = new DataInputStream(new BufferedInputStream(stream));
                var open = login(parameters.get(), in);
                socket.setSoTimeout(0);
                messages(open, in);
            }
        } catch (TerraneException e) {
            end(PostgresError.of(e));
        } catch (PostgresException e) {
            end(e.error());
        } finally {
            var open = handler;
            if (open != null) {
                open.close();
            }
        }
    }

    private void end(PostgresError error) throws IOException {
        error.write(output.messages(), true);
        output.flush();
    }

    /// Reads the first messages, which have no type.
    ///
    /// @return the client's parameters; empty if it does not want to log in
    private Optional<Map<String, String>> start() throws IOException {
        while (true) {
            int first = stream.read();
            if (first == TLS_HANDSHAKE && context.tls().isPresent() && !isEncrypted) {
                encrypt(new byte[] {TLS_HANDSHAKE});
                continue;
            }
            if (first < 0) {
                return Optional.empty();
            }
            var in = new DataInputStream(stream);
            int length = first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
            if (length < 2 * Integer.BYTES || length > START_BYTES_MAX) {
                throw MessageReader.malformed("the first one has a wrong length");
            }
            byte[] body = new byte[length - Integer.BYTES];
            in.readFully(body);
            var message = new MessageReader(body);
            int kind = message.int32();
            switch (kind) {
                case SSL_REQUEST -> answerTls();
                case GSS_REQUEST -> answer('N');
                case CANCEL_REQUEST -> {
                    listener.find(message.int32())
                            .ifPresent(
                                    other -> ((PostgresConnection) other).cancel(message.int32()));
                    return Optional.empty();
                }
                default -> {
                    return Optional.of(parameters(kind, message));
                }
            }
        }
    }

    private void answer(char letter) throws IOException {
        output.messages().int8(letter);
        output.flush();
    }

    private void answerTls() throws IOException {
        if (context.tls().isEmpty() || isEncrypted) {
            answer('N');
            return;
        }
        answer('S');
        encrypt(new byte[0]);
    }

    /// @param read what was already read of the client's first TLS message
    private void encrypt(byte[] read) throws IOException {
        var factory = context.tls().orElseThrow().server().getSocketFactory();
        var encrypted =
                (SSLSocket) factory.createSocket(socket, new ByteArrayInputStream(read), true);
        var parameters = encrypted.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"postgresql"});
        encrypted.setSSLParameters(parameters);
        encrypted.startHandshake();
        stream = encrypted.getInputStream();
        output = new ClientOutput(encrypted.getOutputStream());
        isEncrypted = true;
    }

    private Map<String, String> parameters(int version, MessageReader in) {
        if (version >> 16 != VERSION_3 >> 16) {
            throw MessageReader.malformed("only version 3 of the protocol is supported");
        }
        if (context.tls().isPresent() && !isEncrypted) {
            throw TerraneException.rejected(
                    ErrorCode.LOGIN_FAILED,
                    "this frontend takes only encrypted connections; connect with sslmode=require");
        }
        var parameters = new LinkedHashMap<String, String>();
        for (var name = in.text(); !name.isEmpty(); name = in.text()) {
            parameters.put(name, in.text());
        }
        var unknown = new ArrayList<String>();
        parameters.keySet().stream().filter(name -> name.startsWith("_pq_.")).forEach(unknown::add);
        if (version != VERSION_3 || !unknown.isEmpty()) {
            var out = output.messages().begin('v').int32(VERSION_3).int32(unknown.size());
            unknown.forEach(out::text);
            out.end();
        }
        return parameters;
    }

    private MessageHandler login(Map<String, String> parameters, DataInputStream in)
            throws IOException, InterruptedException {
        var user = parameters.getOrDefault("user", "");
        var host = socket.getInetAddress().getHostAddress();
        var name = "postgres[%s:%d]".formatted(host, socket.getPort());
        var client =
                new PostgresLogin(context.login()).client(user, host, name, output, this::proof);
        var database = parameters.getOrDefault("database", user);
        var session = new Session(client, schema(database, user), context.timeout());
        session.setConnectionId(process);
        session.variables().switchOn(context.switches());
        var commands = new SessionCommands(session, context.version(), user);
        var warnings = commands.start(parameters);
        var open =
                new MessageHandler(
                        new MessageHandler.Services(
                                context.executor(),
                                context.describer(),
                                new CopyStatements(context, session, in, output)),
                        session,
                        commands,
                        output);
        commands.reported().forEach(open::report);
        warnings.forEach(open::warn);
        output.messages().begin('K').int32(process).int32(key).end();
        handler = open;
        open.ready();
        return open;
    }

    private MessageReader proof() throws IOException {
        var in = new DataInputStream(stream);
        int type = in.readUnsignedByte();
        int length = in.readInt() - Integer.BYTES;
        if (type != 'p' || length < 0 || length > START_BYTES_MAX) {
            throw MessageReader.malformed("a login was expected");
        }
        byte[] body = new byte[length];
        in.readFully(body);
        return new MessageReader(body);
    }

    /// psql names a database like the user if it is not told another one.
    private String schema(String database, String user) throws InterruptedException {
        try {
            return context.executor().database(database);
        } catch (TerraneException.Rejected e) {
            if (database.equals(user) || database.equals("postgres")) {
                return TableName.SCHEMA;
            }
            throw e;
        }
    }

    private void messages(MessageHandler open, DataInputStream in)
            throws IOException, InterruptedException {
        while (true) {
            isIdle = true;
            int type = isStopping ? -1 : in.read();
            isIdle = false;
            if (type < 0 && isStopping) {
                throw TerraneException.unavailable(
                        ErrorCode.SHUTTING_DOWN, "this frontend is shutting down");
            }
            if (type < 0 || type == 'X') {
                return;
            }
            int length = in.readInt() - Integer.BYTES;
            if (length < 0) {
                throw MessageReader.malformed("its length is wrong");
            }
            message(open, type, length, in);
        }
    }

    private void message(MessageHandler open, int type, int length, DataInputStream in)
            throws IOException, InterruptedException {
        if (type == 'd') {
            in.skipNBytes(length); // the rest of a COPY that has failed
            return;
        }
        if (length > MESSAGE_BYTES_MAX) {
            in.skipNBytes(length);
            open.refuse(
                    TerraneException.rejected(
                            ErrorCode.TOO_LARGE,
                            "a message has %d bytes, at most %d are possible; send less at once",
                            length,
                            MESSAGE_BYTES_MAX),
                    type);
            return;
        }
        int counted = length < COUNTED_BYTES_MIN ? 0 : length;
        try (var _ = context.budget().reserve(counted, context.clock(), MEMORY_TIMEOUT)) {
            byte[] body = new byte[length];
            in.readFully(body);
            ClientMessage message;
            try {
                message = ClientMessage.decode(type, body);
            } catch (TerraneException e) {
                open.refuse(e, type);
                return;
            }
            open.handle(message);
        }
    }
}
