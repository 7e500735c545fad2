package terrane.cli.role;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.cli.config.Settings;

import java.util.Map;

class DatanodeRoleTest {
    @ParameterizedTest
    @CsvSource({"20%, 200", "96MiB, 96", "50%, 500", "90%, 500", "2GiB, 500"})
    void unflushedRowsTakeAtMostHalfOfTheHeap(String size, long mebibytes) {
        var settings = Settings.of(Map.of("datanode.memtable.size", size));

        assertThat(DatanodeRole.memtableBytes(settings, 1_000L << 20)).isEqualTo(mebibytes << 20);
    }
}
