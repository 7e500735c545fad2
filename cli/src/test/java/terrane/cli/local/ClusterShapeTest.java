package terrane.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.cli.config.SettingKey;
import terrane.cli.local.ClusterShape.Port;
import terrane.cli.local.LocalCluster.RequestedShape;
import terrane.core.TerraneException.Rejected;
import terrane.datanode.AckMode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

class ClusterShapeTest {
    @TempDir private Path folder = Path.of("");

    @Test
    void portsAreThoseInTheManual() {
        var shape = new ClusterShape(3, 3, 0);

        assertThat(shape.members())
                .isEqualTo(
                        "0:127.0.0.1:3001:3002:3003,1:127.0.0.1:3011:3012:3013,"
                                + "2:127.0.0.1:3021:3022:3023");
        assertThat(shape.datanodeRpc(2)).hasToString("127.0.0.1:4121");
        assertThat(shape.datanodeHttp(1)).hasToString("127.0.0.1:4112");
        assertThat(shape.frontendHttp()).hasToString("127.0.0.1:4000");
        assertThat(shape.broker()).hasToString("127.0.0.1:9192");
    }

    @Test
    void noTwoNodesHaveTheSamePort() {
        assertThat(new ClusterShape(3, 9, 100).ports())
                .extracting(Port::port)
                .doesNotHaveDuplicates()
                .hasSize(3 * 3 + 9 * 2 + 6);
    }

    @Test
    void impossibleShapesAreRefusedWithTheWrongOption() {
        assertThatThrownBy(() -> new ClusterShape(2, 3, 0)).hasMessageContaining("--metasrvs");
        assertThatThrownBy(() -> new ClusterShape(3, 0, 0)).hasMessageContaining("--datanodes");
        assertThatThrownBy(() -> new ClusterShape(3, 3, 60_000))
                .hasMessageContaining("--port-offset");
    }

    @Test
    void aPortInUseIsNamedWithItsOwner() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int offset = taken.getLocalPort() - 4_000;

            assertThatThrownBy(() -> new ClusterShape(1, 1, offset).checkPortsAreFree())
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("port " + taken.getLocalPort())
                    .hasMessageContaining("frontend")
                    .hasMessageContaining("--port-offset");
        }
    }

    @Test
    void suggestedOffsetLeavesOutOneThatIsTakenToo() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var shape = new ClusterShape(1, 1, taken.getLocalPort() - 4_000);
            int first = suggestedOffset(shape);
            assertThat(4_000 + first).as("a port that browsers open").isNotEqualTo(6_000);

            try (var _ = new ServerSocket(4_000 + first, 1, InetAddress.getLoopbackAddress())) {
                assertThat(suggestedOffset(shape)).isNotEqualTo(first);
            }
        }
    }

    private static int suggestedOffset(ClusterShape shape) {
        var refusal = Objects.requireNonNull(catchThrowable(shape::checkPortsAreFree));
        return Integer.parseInt(
                refusal.toString().replaceAll(".*--port-offset (\\d+), whose.*", "$1"));
    }

    @Test
    void folderIsLockedAndKeepsItsShape() {
        try (var first = DataFolder.open(folder.resolve("data"))) {
            assertThat(first.shape()).isEmpty();
            first.save(new ClusterShape(1, 2, 30));
            assertThatThrownBy(() -> DataFolder.open(folder.resolve("data")))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("in use by another 'terrane up'");
        }
        try (var again = DataFolder.open(folder.resolve("data"))) {
            var requested = new RequestedShape(Optional.empty(), Optional.of(4), Optional.empty());
            assertThat(requested.resolve(again.shape())).isEqualTo(new ClusterShape(1, 4, 30));
        }
    }

    @Test
    void settingsReachAllNodesUnlessTheClusterChoosesThem() {
        var shape = new ClusterShape(1, 1, 0);
        try (var data = DataFolder.open(folder.resolve("data"))) {
            var settings =
                    NodeSettings.of(
                            shape, data, List.of("datanode.ack=readback", "lease.duration=2s"));
            assertThat(settings.datanode(0).ack()).isEqualTo(AckMode.READBACK);
            assertThat(settings.metasrv(0).lease()).hasSeconds(2);
            assertThat(settings.datanode(0).text(SettingKey.DATANODE_MEMTABLES)).isEqualTo("96MiB");

            assertThatThrownBy(() -> NodeSettings.of(shape, data, List.of("datanode.id=7")))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("datanode.id")
                    .hasMessageContaining("terrane datanode");
            assertThatThrownBy(() -> NodeSettings.of(shape, data, List.of("datanode.akc=lease")))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("datanode.akc");
        }
    }
}
