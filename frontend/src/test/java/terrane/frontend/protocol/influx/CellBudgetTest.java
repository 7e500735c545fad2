package terrane.frontend.protocol.influx;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class CellBudgetTest {
    /// Of a thousand lines, each with its number in place of `#`.
    private static long nullBytes(String line) {
        byte[] lines =
                IntStream.range(0, 1_000)
                        .mapToObj(i -> line.replace("#", Integer.toString(i)))
                        .collect(Collectors.joining("\n"))
                        .getBytes(StandardCharsets.UTF_8);
        return CellBudget.nullBytes(lines, lines.length);
    }

    @Test
    void onlyFieldsThatOtherLinesOfAMeasurementLackTakeMemory() {
        assertThat(nullBytes("m,host=h# f#=1 #")).isBetween(18_000_000L, 20_000_000L);
        assertThat(nullBytes("m#,host=h# f#=1 #")).isLessThan(200_000L);
        assertThat(nullBytes("m,host=h# f=#,line=\"a#=\\\"1\\\" b#=2\" #")).isZero();
    }
}
