package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.access.Protection;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.frontend.protocol.tcp.PortConfig;
import terrane.wire.tls.CertificateAuthority;
import terrane.wire.tls.NodeTls;
import terrane.wire.tls.TlsContexts;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends single messages of PostgreSQL's protocol to a whole frontend, and looks at the types of
/// the replies.
class PostgresServerTest {
    private static final int VERSION_3 = 196_608;
    private static final int SSL_REQUEST = 80_877_103;

    @TempDir Path folder;

    private final FakeCluster cluster = new FakeCluster();
    private FrontendServer server;

    private FrontendServer start(Optional<NodeTls> tls, String name) throws InterruptedException {
        var defaults =
                FrontendConfig.of(
                        new Address("127.0.0.1", 0),
                        List.of(FakeCluster.METASRV),
                        new DuckDatabase.Limits(folder.resolve(name), 64 << 20, 2));
        var config =
                new FrontendConfig(
                        defaults.bind(),
                        Map.of(
                                FrontendConfig.Protocol.POSTGRES,
                                new PortConfig(defaults.bind(), Protection.LOCAL)),
                        defaults.advertised(),
                        tls,
                        defaults.protection(),
                        defaults.browsers(),
                        defaults.metasrvs(),
                        defaults.database(),
                        Optional.empty(),
                        defaults.writes(),
                        defaults.queryTimeout(),
                        defaults.slowQuery(),
                        defaults.hasDirectScan(),
                        FrontendConfig.Monitoring.NONE,
                        defaults.drain());
        var started =
                new FrontendServer(
                        config, cluster, () -> {}, new SystemClock(), Randomness.system());
        assertThat(started.awaitReady(Duration.ofSeconds(10))).isTrue();
        return started;
    }

    @BeforeEach
    void start() throws InterruptedException {
        server = start(Optional.empty(), "spill");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /// A client that knows nothing but the frames of messages.
    private record Client(Socket socket, DataInputStream in, DataOutputStream out)
            implements AutoCloseable {
        static Client of(Socket socket) throws IOException {
            return new Client(
                    socket,
                    new DataInputStream(socket.getInputStream()),
                    new DataOutputStream(socket.getOutputStream()));
        }

        static Client of(FrontendServer server) throws IOException {
            return of(
                    new Socket(
                            InetAddress.getLoopbackAddress(),
                            server.port(FrontendConfig.Protocol.POSTGRES)));
        }

        String login() throws IOException {
            byte[] parameters = "user\0ann\0database\0public\0\0".getBytes(StandardCharsets.UTF_8);
            out.writeInt(8 + parameters.length);
            out.writeInt(VERSION_3);
            out.write(parameters);
            return replies().replace("S", "");
        }

        /// @param body in which `0` to `9` stand for bytes of these values, if they follow a `\`
        Client send(char type, String body) throws IOException {
            var bytes = new ByteArrayOutputStream();
            for (int i = 0; i < body.length(); i++) {
                bytes.write(body.charAt(i) == '\\' ? body.charAt(++i) - '0' : body.charAt(i));
            }
            out.write(type);
            out.writeInt(4 + bytes.size());
            out.write(bytes.toByteArray());
            return this;
        }

        /// Returns the types of all messages until the server is ready, with its state, or until
        /// the end of the connection.
        String replies() throws IOException {
            var types = new StringBuilder();
            while (true) {
                int type = in.read();
                if (type < 0) {
                    return types.append('.').toString();
                }
                byte[] body = in.readNBytes(in.readInt() - 4);
                types.append((char) type);
                if (type == 'Z') {
                    return types.append((char) body[0]).toString();
                }
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    void executeRepliesAsThePreparedStatementUntilItIsDeallocated() throws IOException {
        try (var client = Client.of(server)) {
            client.login();
            var prepare = "\\0PREPARE Two (int) AS VALUES ($1), (2)\\0\\0\\0";
            assertThat(run(client.send('P', prepare))).isEqualTo("12nCZI");
            assertThat(run(client.send('P', "\\0EXECUTE two (1)\\0\\0\\0"))).isEqualTo("12TDDCZI");
            assertThat(client.send('Q', "EXECUTE TWO (1); DEALLOCATE tWo\\0").replies())
                    .isEqualTo("TDDCCZI");
            assertThat(client.send('Q', "EXECUTE two (1)\\0").replies()).isEqualTo("EZI");
            assertThat(
                            client.send('Q', "PREPARE s AS SELECT 1; DISCARD ALL; EXECUTE s\\0")
                                    .replies())
                    .isEqualTo("CCEZI");
        }
    }

    /// Binds, describes and executes the unnamed statement, which has no parameters.
    private static String run(Client client) throws IOException {
        return client.send('B', "\\0".repeat(8))
                .send('D', "P\\0")
                .send('E', "\\0".repeat(5))
                .send('S', "")
                .replies();
    }

    @Test
    void writesAndQueriesEndTheQuietOfAFrontend() throws IOException {
        var clock = new SystemClock();
        try (var client = Client.of(server)) {
            client.login();
            assertThat(
                            client.send('Q', "CREATE TABLE t (ts TIMESTAMP TIME INDEX, v INT)\\0")
                                    .replies())
                    .isEqualTo("CZI");
            long created = clock.nanos();
            assertThat(server.isQuietSince(created)).isTrue();

            assertThat(client.send('Q', "INSERT INTO t VALUES (1, 2)\\0").replies())
                    .isEqualTo("CZI");
            assertThat(server.isQuietSince(created)).isFalse();

            long written = clock.nanos();
            assertThat(server.isQuietSince(written)).isTrue();
            assertThat(client.send('Q', "SELECT 1\\0").replies()).isEqualTo("TDCZI");
            assertThat(server.isQuietSince(written)).isFalse();
        }
    }

    @Test
    void everyStatementOfATextHasItsOwnResult() throws IOException {
        try (var client = Client.of(server)) {
            assertThat(client.login()).isEqualTo("RKZI");
            assertThat(client.send('Q', "SELECT 1; BEGIN; VALUES (1), (2)\\0").replies())
                    .isEqualTo("TDCCTDDCZT");
            assertThat(client.send('Q', "SELECT nothing\\0").replies()).isEqualTo("EZE");
            assertThat(client.send('Q', "SELECT 1\\0").replies()).isEqualTo("EZE");
            assertThat(client.send('Q', "ROLLBACK\\0").replies()).isEqualTo("CZI");
            assertThat(client.send('Q', "-- ping\\0").replies()).isEqualTo("IZI");
        }
    }

    @Test
    void afterAnErrorEverythingIsSkippedUntilSync() throws IOException {
        try (var client = Client.of(server)) {
            client.login();
            client.send('P', "\\0SELECT 'x\\0\\0\\0").send('B', "\\0\\0\\0\\0\\0\\0\\0\\0");
            client.send('E', "\\0\\0\\0\\0\\0");
            assertThat(client.send('S', "").replies()).isEqualTo("EZI");
            assertThat(client.send('?', "").send('S', "").replies()).isEqualTo("EZI");
            assertThat(client.send('E', "gone\\0\\0\\0\\0\\0").send('S', "").replies())
                    .isEqualTo("EZI");
            client.send('P', "\\0SELECT * FROM range(3)\\0\\0\\0").send('D', "S\\0");
            client.send('B', "\\0\\0\\0\\0\\0\\0\\0\\0").send('E', "\\0\\0\\0\\0\\2");
            client.send('E', "\\0\\0\\0\\0\\2");
            assertThat(client.send('S', "").replies()).isEqualTo("1tT2DDsDCZI");
        }
    }

    @Test
    void connectionEndsWithTheFrontend() throws IOException {
        try (var client = Client.of(server)) {
            client.login();
            server.close();
            assertThat(client.replies()).isEqualTo("E.");
        }
    }

    @Test
    void frontendWithACertificateTakesOnlyEncryptedConnections() throws Exception {
        var authority = CertificateAuthority.open(folder.resolve("certs"));
        var issued = authority.issue(List.of("localhost", "127.0.0.1"));
        var tls = NodeTls.of(issued.certificate(), issued.key(), new SystemClock());
        var sockets = TlsContexts.ofClient(authority.certificate()).getSocketFactory();
        try (var secure = start(Optional.of(tls), "secure")) {
            try (var plain = Client.of(secure)) {
                assertThat(plain.login()).isEqualTo("E.");
            }
            int port = secure.port(FrontendConfig.Protocol.POSTGRES);
            try (var plain = Client.of(secure)) {
                plain.out().writeInt(8);
                plain.out().writeInt(SSL_REQUEST);
                assertThat(plain.in().read()).isEqualTo('S');
                var encrypted = sockets.createSocket(plain.socket(), "localhost", port, true);
                try (var client = Client.of(encrypted)) {
                    assertThat(client.login()).isEqualTo("RKZI");
                }
            }
            try (var direct = Client.of(sockets.createSocket("127.0.0.1", port))) {
                assertThat(direct.login()).isEqualTo("RKZI");
            }
        }
    }
}
