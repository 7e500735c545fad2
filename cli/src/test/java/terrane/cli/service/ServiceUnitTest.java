package terrane.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class ServiceUnitTest {
    private static final Path HOME = Path.of("/opt/terrane");

    private static String commandOf(ServiceUnit unit) {
        return unit.text()
                .lines()
                .filter(line -> line.startsWith("ExecStart="))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void rolesReadTheConfigurationAndWhatOnlyThisMachineHas() {
        var unit = new ServiceUnit(ServiceUnit.Role.DATANODE, HOME, List.of("datanode.id=2"));

        assertThat(unit.name()).isEqualTo("terrane-datanode.service");
        assertThat(commandOf(unit))
                .isEqualTo(
                        "ExecStart=/opt/terrane/bin/terrane datanode"
                                + " --config /etc/terrane/terrane.conf --set datanode.id=2");
    }

    @Test
    void wholeClusterKeepsItsDataWhereTheServiceMayWrite() {
        var unit = new ServiceUnit(ServiceUnit.Role.UP, HOME, List.of());

        assertThat(commandOf(unit)).endsWith(" up --data /var/lib/terrane/up");
        assertThat(unit.text()).contains("StateDirectory=terrane\n", "ProtectSystem=strict\n");
    }

    @Test
    void systemdReadsEachSettingAsOneWord() {
        var setting = "http.hosts=a b, \"50%\" $HOME \\";
        var unit = new ServiceUnit(ServiceUnit.Role.FRONTEND, HOME, List.of(setting));

        assertThat(commandOf(unit)).endsWith(" --set \"http.hosts=a b, \\\"50%%\\\" $$HOME \\\\\"");
    }

    @Test
    void servicesNeedAPackage(@TempDir Path folder) throws IOException {
        var runtime = folder.resolve("runtime");
        assertThatThrownBy(() -> ServiceInstall.home(runtime))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("bin/package");

        var launcher = Files.createDirectories(folder.resolve("bin")).resolve("terrane");
        assertThat(Files.createFile(launcher).toFile().setExecutable(true)).isTrue();
        assertThat(ServiceInstall.home(runtime)).isEqualTo(folder.toAbsolutePath());
    }
}
