package terrane.wire.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Address;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.wire.TcpTransport;
import terrane.wire.Transport;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Connects nodes with certificates of the right authority, of another one, and without any.
@Timeout(60)
class ClusterTlsTest {
    private static final Address ANY = new Address("127.0.0.1", 0);

    @TempDir Path folder;

    private final SystemClock clock = new SystemClock();

    /// A node with a certificate for some host that is not its own.
    private TcpTransport node(String cluster) throws InterruptedException {
        var authority = CertificateAuthority.open(folder.resolve(cluster));
        var issued = authority.issue(List.of("elsewhere"));
        return new TcpTransport(
                clock,
                Optional.of(
                        ClusterTls.of(
                                issued.certificate(),
                                issued.key(),
                                authority.certificate(),
                                clock)));
    }

    private static void echo(Transport.Channel channel) {
        try {
            channel.send(channel.receive());
            channel.receive(); // until the other side closes
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TerraneException e) {
            channel.close();
        }
    }

    @Test
    void onlyNodesOfTheSameClusterTalkToEachOther() throws Exception {
        try (var server = node("ours");
                var friend = node("ours");
                var stranger = node("theirs");
                var plain = new TcpTransport(clock)) {
            var address = server.listen(ANY, ClusterTlsTest::echo).address();
            var channel = friend.dial(address, Duration.ofSeconds(30));
            channel.send(new byte[] {7});
            assertThat(channel.receive()).containsExactly(7);
            for (var refused : List.of(stranger, plain)) {
                assertThatThrownBy(() -> refused.dial(address, Duration.ofSeconds(3)))
                        .isInstanceOf(TerraneException.class);
            }
        }
    }
}
