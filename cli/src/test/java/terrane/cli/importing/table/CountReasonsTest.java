package terrane.cli.importing.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.cli.importing.run.CountComparison;

class CountReasonsTest {
    /// The files have 100 rows.
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # before, earlier, replaces, expires, expired, replaced, inTable, rest
                    0,   0,   false, false, 0,  0,  99,  -1
                    0,   0,   false, false, 0,  0,  101, 1
                    5,   0,   false, false, 0,  0,  104, -1
                    105, 100, false, false, 0,  0,  105, 0
                    60,  100, false, false, 0,  0,  60,  -40
                    0,   0,   true,  false, 0,  10, 90,  0
                    0,   0,   true,  false, 0,  10, 89,  -1
                    30,  0,   true,  false, 0,  10, 95,  0
                    30,  0,   true,  false, 0,  10, 121, 1
                    500, 0,   true,  false, 0,  0,  499, -1
                    90,  100, true,  false, 0,  10, 90,  0
                    80,  100, true,  false, 0,  10, 80,  -10
                    0,   0,   false, true,  40, 0,  60,  0
                    20,  0,   false, true,  40, 0,  65,  0
                    20,  0,   false, true,  40, 0,  59,  -1
                    """)
    void onlyWhatTheCountsAllowIsExplained(ArgumentsAccessor row) {
        var numbers = row.toList().stream().map(String::valueOf).toList();
        var rule =
                new CountReasons(
                        Long.parseLong(numbers.get(0)),
                        Long.parseLong(numbers.get(1)),
                        Boolean.parseBoolean(numbers.get(2)),
                        Boolean.parseBoolean(numbers.get(3)));
        var source =
                new RowCensus.Counts(
                        100, Long.parseLong(numbers.get(4)), Long.parseLong(numbers.get(5)));
        long inTable = Long.parseLong(numbers.get(6));

        var counts = new CountComparison("t", "rows", 100, inTable, rule.explain(source, inTable));

        assertThat(counts.unexplained()).isEqualTo(Long.parseLong(numbers.get(7)));
    }
}
