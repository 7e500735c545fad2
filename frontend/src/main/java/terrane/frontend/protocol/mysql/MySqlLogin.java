package terrane.frontend.protocol.mysql;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.Authenticator;
import terrane.core.access.Credentials;
import terrane.core.access.Login;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;
import terrane.query.sql.dialect.SessionVariables;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;

/// Greets a client and finds out who it is, by `caching_sha2_password`.
final class MySqlLogin {
    private static final String PLUGIN = "caching_sha2_password";
    private static final int PACKET_BYTES_MAX = 16 << 10;
    private static final int NONCE_BYTES = 20;

    // What clients and servers say that they can do.
    private static final int LONG_PASSWORD = 1;
    private static final int LONG_FLAG = 1 << 2;
    private static final int WITH_DATABASE = 1 << 3;
    private static final int LOCAL_FILES = 1 << 7;
    private static final int PROTOCOL_41 = 1 << 9;
    private static final int SSL = 1 << 11;
    private static final int TRANSACTIONS = 1 << 13;
    private static final int SECURE_CONNECTION = 1 << 15;
    private static final int MULTI_STATEMENTS = 1 << 16;
    private static final int MULTI_RESULTS = 1 << 17;
    private static final int PLUGIN_AUTH = 1 << 19;

    // What the plugin tells a client.
    private static final int PROOF_IS_ENOUGH = 3;
    private static final int SEND_PASSWORD = 4;

    /// @param database empty if the client names none
    /// @param hasMultiStatements whether the client allows several statements in one text
    /// @param sendsFiles whether the client allows `LOAD DATA LOCAL`
    record Greeted(
            Session.Client client,
            String database,
            boolean hasMultiStatements,
            boolean sendsFiles) {}

    private final PortContext context;
    private final PacketChannel channel;

    /// Printable, because some clients take it as text.
    private final byte[] nonce =
            Arrays.copyOf(
                    Base64.getEncoder().encode(Authenticator.random(Randomness.system(), 16)),
                    NONCE_BYTES);

    MySqlLogin(PortContext context, PacketChannel channel) {
        this.context = context;
        this.channel = channel;
    }

    /// The caller sends the last OK.
    ///
    /// @param connection as logs show it
    Greeted run(int id, String host, String connection) throws IOException, InterruptedException {
        var reply = ask(greeting(id));
        long flags = reply.number(4);
        if ((flags & PROTOCOL_41) == 0) {
            throw PacketReader.malformed("only the protocol of MySQL 4.1 and later is supported");
        }
        if (context.tls().isPresent()) {
            if ((flags & SSL) == 0) {
                throw TerraneException.rejected(
                        ErrorCode.LOGIN_FAILED,
                        "this frontend takes only encrypted connections; connect with --ssl, or"
                                + " sslMode=REQUIRED");
            }
            channel.encrypt(context.tls().get());
            reply = read();
            flags = reply.number(4);
        }
        reply.raw(28); // the largest packet, the character set, and zeros
        var user = reply.text();
        byte[] proof = reply.sized();
        var database = (flags & WITH_DATABASE) == 0 ? "" : reply.text();
        boolean hasPlugin = reply.text().equals(PLUGIN);
        var client =
                context.login()
                        .client(
                                user,
                                connection,
                                users ->
                                        check(
                                                users,
                                                user,
                                                host,
                                                hasPlugin ? proof : switchPlugin()));
        if (!client.login().isChecked() && hasPlugin && proof.length > 1) {
            channel.write(pluginData(PROOF_IS_ENOUGH));
        }
        return new Greeted(
                client, database, (flags & MULTI_STATEMENTS) != 0, (flags & LOCAL_FILES) != 0);
    }

    private PacketWriter greeting(int id) {
        int flags =
                LONG_PASSWORD
                        | LONG_FLAG
                        | WITH_DATABASE
                        | LOCAL_FILES
                        | PROTOCOL_41
                        | TRANSACTIONS
                        | SECURE_CONNECTION
                        | MULTI_STATEMENTS
                        | MULTI_RESULTS
                        | PLUGIN_AUTH
                        | (context.tls().isPresent() ? SSL : 0);
        var out =
                new PacketWriter()
                        .u8(10)
                        .raw(new SessionVariables().mySql("version").orElseThrow());
        out.u8(0).number(id, 4).raw(Arrays.copyOf(nonce, 8)).u8(0).number(flags, 2);
        out.u8(MySqlType.UTF8).number(MySqlCommands.AUTOCOMMIT, 2).number(flags >> 16, 2);
        out.u8(NONCE_BYTES + 1).raw(new byte[10]).raw(Arrays.copyOfRange(nonce, 8, NONCE_BYTES));
        return out.u8(0).raw(PLUGIN).u8(0);
    }

    private byte[] switchPlugin() throws IOException {
        return ask(new PacketWriter().u8(0xFE).raw(PLUGIN).u8(0).raw(nonce).u8(0)).rest();
    }

    /// Within TLS it asks for the password itself, which also works for imported users, of whom
    /// only another hash is stored.
    private Login check(Access users, String user, String host, byte[] proof)
            throws IOException, InterruptedException {
        var authenticator = context.login().authenticator();
        if (context.tls().isPresent() && proof.length > 1) {
            var password = new Secret(ask(pluginData(SEND_PASSWORD)).text());
            return authenticator.login(users, new Credentials.Password(user, password), host);
        }
        var login = authenticator.loginSha2(users, user, nonce, proof, host);
        channel.write(pluginData(PROOF_IS_ENOUGH));
        return login;
    }

    private static PacketWriter pluginData(int value) {
        return new PacketWriter().u8(1).u8(value);
    }

    private PacketReader ask(PacketWriter packet) throws IOException {
        channel.write(packet);
        channel.flush();
        return read();
    }

    private PacketReader read() throws IOException {
        int length = channel.readHeader();
        if (length > PACKET_BYTES_MAX) {
            throw PacketReader.malformed("a login was expected");
        }
        return channel.read(length);
    }
}
