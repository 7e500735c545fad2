package terrane.frontend.protocol.postgres;

import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.Login;
import terrane.core.access.ScramExchange;
import terrane.frontend.protocol.tcp.PortLogin;
import terrane.frontend.session.Session;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Finds out who a client is. With users it asks for a proof of the password by SCRAM-SHA-256, so
/// that the password itself is never sent.
final class PostgresLogin {
    private static final int OK = 0;
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;

    private final PortLogin login;

    PostgresLogin(PortLogin login) {
        this.login = login;
    }

    /// The next message of the client, which has a part of its proof.
    interface Proofs {
        MessageReader next() throws IOException;
    }

    /// @param host of the client
    /// @param connection as logs show it
    /// @throws TerraneException if the client may not log in
    Session.Client client(
            String user, String host, String connection, ClientOutput output, Proofs proofs)
            throws IOException, InterruptedException {
        var client =
                login.client(
                        user,
                        connection,
                        users -> {
                            check(users, user, host, output, proofs);
                            return new Login(Optional.of(user), true);
                        });
        output.messages().begin('R').int32(OK).end();
        return client;
    }

    private void check(Access users, String user, String host, ClientOutput output, Proofs proofs)
            throws IOException, InterruptedException {
        output.messages().begin('R').int32(SASL).text(ScramExchange.MECHANISM).int8(0).end();
        output.flush();
        var first = proofs.next();
        if (!first.text().equals(ScramExchange.MECHANISM)) {
            throw MessageReader.malformed("it does not use " + ScramExchange.MECHANISM);
        }
        var exchange = login.authenticator().beginScram(users, user, host);
        send(SASL_CONTINUE, exchange.begin(utf8(first.raw(first.int32()))), output);
        output.flush();
        var last = utf8(proofs.next().rest());
        send(SASL_FINAL, login.authenticator().finishScram(exchange, last, user, host), output);
    }

    private static void send(int kind, String text, ClientOutput output) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        output.messages().begin('R').int32(kind).raw(bytes).end();
    }

    private static String utf8(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
