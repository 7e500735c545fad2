package terrane.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MigrationReportTest {
    private static final LatencySummary LATENCY = new LatencySummary(1, 2, 3, 4, 5);

    /// Scripts read these fields.
    @Test
    void jsonHasTheFieldsOfTheRecordAndNoOthers() {
        var rows = new BenchWriters.RowCount(10, 0, 0, 0, "");
        var latency = "{\"count\":1,\"p50\":2.0,\"p90\":3.0,\"p99\":4.0,\"max\":5.0}";

        var window = new WriteWindows.Summary(9, 8, 7);
        var windows = new MigrationReport.Windows(window, window, LATENCY, LATENCY);
        var queries = new MigrationReport.Queries(LATENCY, LATENCY);
        var report =
                new MigrationReport(
                        windows, queries, LATENCY, LATENCY, LATENCY, LATENCY, 6, 0, rows);
        var median = "{\"windows\":9,\"requests\":8.0,\"latency\":7.0}";
        assertThat(report.json())
                .isEqualTo(
                        "{\"windows\":{\"moving\":%1$s,\"quiet\":%1$s,".formatted(median)
                                + "\"handoverGap\":%1$s,\"quietGap\":%1$s},".formatted(latency)
                                + "\"queries\":{\"before\":%1$s,\"after\":%1$s},".formatted(latency)
                                + "\"gap\":%1$s,\"quiet\":%1$s,\"fresh\":%1$s,\"write\":%1$s,"
                                        .formatted(latency)
                                + "\"moves\":6,\"failedMoves\":0,"
                                + "\"rows\":{\"acknowledged\":10,\"failedRequests\":0,\"lost\":0,"
                                + "\"doubled\":0,\"firstError\":\"\"}}");
    }
}
