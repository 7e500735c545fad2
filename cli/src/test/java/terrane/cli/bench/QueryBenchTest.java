package terrane.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class QueryBenchTest {
    @Test
    void eachRegionHasItsPartOfTheHosts() {
        assertThat(new QueryBench.Rows("cpu", 20, 10, 3).createTable())
                .startsWith("CREATE TABLE cpu (hostname STRING, region STRING, ")
                .endsWith(
                        " PARTITION ON COLUMNS (hostname) (hostname < 'host_14', hostname >="
                                + " 'host_14' AND hostname < 'host_3', hostname >= 'host_3')");
    }

    @Test
    void oneRegionNeedsNoRule() {
        assertThat(new QueryBench.Rows("cpu", 20, 10, 1).createTable())
                .endsWith("service_version, service_environment))");
    }

    /// Scripts read these fields.
    @Test
    void jsonHasTheFieldsOfTheRecordAndNoOthers() {
        var latency = new LatencySummary(1, 2, 3, 4, 5);
        var query = new QueryReport.Query("count", 6, latency, 7, 8, "", null);

        assertThat(new QueryReport(100, 10, 4, 1, 9, 0, List.of(query)).json())
                .isEqualTo(
                        "{\"rows\":100,\"hosts\":10,\"regions\":4,\"clients\":1,"
                                + "\"writtenRowsPerSecond\":9.0,\"failedWrites\":0,\"queries\":["
                                + "{\"name\":\"count\",\"firstMillis\":6.0,\"latency\":"
                                + "{\"count\":1,\"p50\":2.0,\"p90\":3.0,\"p99\":4.0,\"max\":5.0},"
                                + "\"queriesPerSecond\":7.0,\"replyBytes\":8,\"error\":\"\"}]}");
    }

    @Test
    void reportOfFailedWritesIsNotClean() {
        assertThat(new QueryReport(100, 10, 1, 1, 9, 1, List.of()).isClean()).isFalse();
        assertThat(new QueryReport(100, 10, 1, 1, 9, 0, List.of()).isClean()).isTrue();
    }
}
