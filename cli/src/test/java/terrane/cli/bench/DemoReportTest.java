package terrane.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.cli.bench.DemoReport.TableCount;
import terrane.cli.client.ProcedureView;

import tools.jackson.databind.ObjectMapper;

import java.util.List;

class DemoReportTest {
    private static String report(TableCount table) {
        return String.join("\n", new DemoReport(List.of(), List.of(), List.of(table), 1).lines());
    }

    @Test
    void demoFailsIfARowIsMissingOrAWriteFailed() {
        assertThat(report(new TableCount("cpu", 10, 10, 0, ""))).contains("the demo succeeded");
        assertThat(report(new TableCount("cpu", 10, 9, 0, "")))
                .contains("NOT EQUAL")
                .contains("THE DEMO FAILED");
        assertThat(report(new TableCount("cpu", 10, 10, 1, "timed out")))
                .contains("timed out")
                .contains("THE DEMO FAILED");
    }

    @Test
    void demoFailsIfParentAndChildrenOfItsSplitDisagree() {
        for (boolean agreed : new boolean[] {true, false}) {
            var json =
                    "{\"status\":\"Done\",\"parents\":[1],\"write_gap_ms\":9,\"agreed\":"
                            + agreed
                            + "}";
            var split = new ProcedureView(new ObjectMapper().readTree(json));

            assertThat(new DemoReport(List.of(), List.of(split), List.of(), 1).isSuccessful())
                    .isEqualTo(agreed);
        }
    }
}
