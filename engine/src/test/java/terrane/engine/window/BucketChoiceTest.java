package terrane.engine.window;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.List;

/// A thread leaves its groups only early, and only if they will stay small.
class BucketChoiceTest {
    private static final Column HOST =
            new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true);
    private static final Column CITY =
            new Column(2, "city", ColumnType.STRING, Column.Semantic.TAG, true);
    private static final Column TIME =
            new Column(3, "ts", ColumnType.TIMESTAMP_SECOND, Column.Semantic.TIMESTAMP, false);
    private static final TableSchema SCHEMA =
            new TableSchema(1, List.of(HOST, CITY, TIME), MergeMode.LAST_ROW);

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    hosts by the minute,     130000,  21000, 180,   true
                    hosts by the hour,       1500000, 9000,  2000,  false
                    few groups,              30000,   5000,  40,    false
                    buckets beyond one file, 130000,  11000, 11000, false
                    nearly done,             4000000, 700000, 2000, false
                    """)
    void groupsMustBeManyAndSmall(String name, long rows, int groups, int hosts, boolean isSmall) {
        var done = new BucketChoice.Progress(rows, groups, hosts);

        assertThat(new BucketChoice(SCHEMA, List.of(HOST), 5_000_000, false).hasSmallGroups(done))
                .as(name)
                .isEqualTo(isSmall);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    values of each host,  130000,  9000, 180, false, true
                    values of few racks,  130000,  9000, 20,  false, false
                    few values of each,   130000,  900,  180, false, false
                    medians of each host, 260000,  360,  360, true,  true
                    nearly done,          4000000, 9000, 180, false, false
                    """)
    void classesNeedManyValuesOfTags(
            String name, long rows, int groups, int hosts, boolean hasStates, boolean isPreferred) {
        var done = new BucketChoice.Progress(rows, groups, hosts);
        var choice = new BucketChoice(SCHEMA, List.of(), 5_000_000, hasStates);

        assertThat(choice.prefersClasses(done, hasStates)).as(name).isEqualTo(isPreferred);
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "100000, false"})
    void seriesThatComeLaterFillTheGroups(int seriesCount, boolean prefersBuckets) {
        var done = new BucketChoice.Progress(130_000, 20_000, 170);

        assertThat(
                        new BucketChoice(SCHEMA, List.of(CITY), 5_000_000, false)
                                .prefersBuckets(done, seriesCount, _ -> 500))
                .isEqualTo(prefersBuckets);
    }
}
