package terrane.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Map;

class IngestReportTest {
    /// A million rows of earlier tests, then another one that was flushed in two files and merged.
    private static final IngestReport.Storage STORAGE =
            IngestReport.Storage.of(
                    Map.of(
                            "terrane_datanode_flushed_rows_total", 1e6,
                            "terrane_datanode_flush_cpu_seconds_total", 3.0,
                            "terrane_datanode_data_rows", 1e6,
                            "terrane_datanode_data_bytes", 9e6,
                            "terrane_datanode_data_files", 5.0,
                            "terrane_datanode_data_windows", 2.0),
                    Map.of(
                            "terrane_datanode_flushed_rows_total", 2e6,
                            "terrane_datanode_flushed_bytes_total", 4e6,
                            "terrane_datanode_flush_cpu_seconds_total", 3.25,
                            "terrane_datanode_compacted_rows_total", 1e6,
                            "terrane_datanode_compaction_cpu_seconds_total", 0.5,
                            "terrane_datanode_compaction_written_bytes_total", 3e6,
                            "terrane_datanode_data_rows", 2e6,
                            "terrane_datanode_data_bytes", 12e6,
                            "terrane_datanode_data_files", 6.0,
                            "terrane_datanode_data_windows", 3.0),
                    2.5);

    private static final IngestReport REPORT =
            new IngestReport(
                    2,
                    900_000,
                    450_000,
                    300_000_000,
                    new LatencySummary(9, 2, 3, 4, 5),
                    1,
                    0,
                    "",
                    0,
                    STORAGE);

    @Test
    void costsAreThoseOfTheRowsThatWereFlushedMeanwhile() {
        assertThat(STORAGE)
                .isEqualTo(
                        new IngestReport.Storage(
                                1_000_000, 0.25, 0.5, 2.0, 4_000_000, 3_000_000, 3.0, 1, 1, 2.5));
    }

    /// Scripts read these fields.
    @Test
    void jsonHasTheFieldsOfTheRecordAndNoOthers() {
        assertThat(REPORT.json())
                .isEqualTo(
                        "{\"seconds\":2.0,\"rows\":900000,\"rowsPerSecond\":450000.0,"
                                + "\"textBytes\":300000000,\"request\":{\"count\":9,\"p50\":2.0,"
                                + "\"p90\":3.0,\"p99\":4.0,\"max\":5.0},\"refusedRequests\":1,"
                                + "\"failedRequests\":0,\"firstError\":\"\",\"lostRows\":0,"
                                + "\"storage\":{"
                                + "\"flushedRows\":1000000,\"flushMicrosPerRow\":0.25,"
                                + "\"compactionMicrosPerRow\":0.5,\"writesPerRow\":2.0,"
                                + "\"flushedBytes\":4000000,\"compactionWrittenBytes\":3000000,"
                                + "\"bytesPerRow\":3.0,\"files\":1,\"windows\":1,"
                                + "\"filesPerWindowMax\":2.5},"
                                + "\"mebibytesPerSecond\":143.0511474609375,"
                                + "\"write\":{\"count\":9,\"p50\":2.0,\"p90\":3.0,\"p99\":4.0,"
                                + "\"max\":5.0}}");
    }

    @Test
    void textNamesEveryFigureOnce() {
        assertThat(REPORT.text())
                .isEqualTo(
                        """
                        rows/s           450,000 (900,000 rows in 2.0 s)
                        text             150.0 MB/s
                        request          p50 2.0 ms, p99 4.0 ms, max 5.0 ms
                        refused, failed  1, 0 requests
                        lost             0 rows
                        on disk          3.0 bytes per row

                                                 flushes   compactions          together
                        CPU per row, µs             0.25          0.50              0.75
                        each row written             1.0           1.0               2.0
                        bytes written per row        4.0           3.0               7.0

                                                   files  time windows  files per window
                        afterwards                     1             1               1.0
                        at most, in the load                                         2.5\
                        """);
    }
}
