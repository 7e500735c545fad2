package terrane.cli.role;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.cli.config.Settings;

import java.util.Map;

class DatanodeRoleTest {
    @ParameterizedTest
    @CsvSource({
        "20%, 1, 200",
        "96MiB, 1, 96",
        "50%, 1, 500",
        "90%, 1, 500",
        "2GiB, 1, 500",
        "96MiB, 5, 96",
        "96MiB, 10, 50"
    })
    void unflushedRowsTakeAtMostHalfOfTheHeap(String size, int datanodes, long mebibytes) {
        var settings = Settings.of(Map.of("datanode.memtable.size", size));

        assertThat(DatanodeRole.memtableBytes(settings, 1_000L << 20, datanodes))
                .isEqualTo(mebibytes << 20);
    }
}
