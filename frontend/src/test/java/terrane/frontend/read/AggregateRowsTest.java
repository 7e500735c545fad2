package terrane.frontend.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import terrane.core.TableId;
import terrane.core.bytes.ByteWriter;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.scan.AggregateGroups;
import terrane.core.scan.GroupKey;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.plan.AggregateQuery;
import terrane.query.result.CollectedRows;
import terrane.query.sql.simple.QueryScope;
import terrane.query.sql.simple.SimpleSelectParser;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// What becomes of the groups that regions have found.
class AggregateRowsTest {
    private static final Table TABLE =
            new Table(
                    new TableId(1),
                    new TableName("terrane", "public", "cpu"),
                    new TableSchema(
                            1,
                            List.of(
                                    column(1, "host", ColumnType.STRING, Semantic.TAG),
                                    column(
                                            2,
                                            "ts",
                                            ColumnType.TIMESTAMP_SECOND,
                                            Semantic.TIMESTAMP),
                                    column(3, "usage", ColumnType.FLOAT64, Semantic.FIELD)),
                            MergeMode.LAST_ROW),
                    PartitionRule.SINGLE,
                    new TreeMap<>());

    private static Column column(int id, String name, ColumnType type, Semantic semantic) {
        return new Column(id, name, type, semantic, semantic != Semantic.TIMESTAMP);
    }

    private static AggregateQuery query(String sql) {
        return query(sql, TABLE);
    }

    private static AggregateQuery query(String sql, Table table) {
        return (AggregateQuery)
                SimpleSelectParser.parse(sql, QueryScope.of(_ -> Optional.of(table)))
                        .query()
                        .orElseThrow();
    }

    private record Found(long minute, @Nullable String host, long count, double sum) {}

    private static List<AggregateGroups> region(Found... groups) {
        var found = List.of(groups);
        return List.of(
                new AggregateGroups(
                        found.stream().mapToLong(Found::minute).toArray(),
                        found.stream().map(group -> key(group.host)).toArray(byte[][]::new),
                        new long[][] {found.stream().mapToLong(Found::count).toArray()},
                        new long[][] {
                            found.stream()
                                    .mapToLong(group -> Double.doubleToRawLongBits(group.sum))
                                    .toArray()
                        }));
    }

    private static byte[] key(@Nullable String host) {
        var key = new ByteWriter();
        if (host == null) {
            GroupKey.addNull(key);
        } else {
            GroupKey.add(key, host.getBytes(StandardCharsets.UTF_8));
        }
        return key.toBytes();
    }

    private static List<@Nullable Object> row(@Nullable Object... cells) {
        return Arrays.asList(cells);
    }

    private static List<List<@Nullable Object>> rows(
            AggregateQuery query, List<List<AggregateGroups>> regions) {
        var collected = new CollectedRows();
        try (var allocator = new RootAllocator()) {
            new AggregateRows(query, regions).pass(allocator, collected);
        }
        return collected.result().rows();
    }

    @Test
    void groupsOfSeveralRegionsAreAddedUp() {
        var query =
                query(
                        "SELECT host, date_trunc('minute', ts) AS t, avg(usage) FROM cpu"
                                + " GROUP BY 1, 2 ORDER BY t DESC, host LIMIT 4");
        var one =
                region(
                        new Found(1, "b", 2, 3),
                        new Found(1, null, 1, 7),
                        new Found(0, "a", 1, 1),
                        new Found(2, "é", 0, 0));
        var other = region(new Found(1, "b", 1, 4.5), new Found(1, "a", 1, 9));

        assertThat(rows(query, List.of(one, other)))
                .containsExactly(
                        row("é", 120_000_000L, null),
                        row("a", 60_000_000L, 9.0),
                        row("b", 60_000_000L, 2.5),
                        row(null, 60_000_000L, 7.0));
        assertThat(rows(query, List.of(one)))
                .startsWith(row("é", 120_000_000L, null), row("b", 60_000_000L, 1.5));
    }

    /// @param time 0 if the region has no value
    private static List<AggregateGroups> lastValue(long time, double value) {
        long[] count = {time == 0 ? 0 : 1};
        return List.of(
                new AggregateGroups(
                        new long[] {0},
                        new byte[][] {{}},
                        new long[][] {count, count},
                        new long[][] {{Double.doubleToRawLongBits(value)}, {time}}));
    }

    @Test
    void theLastValueOfAllRegionsIsTheLatest() {
        var query = query("SELECT arg_max(usage, ts) FROM cpu");
        var none = lastValue(0, 7);
        assertThat(rows(query, List.of(lastValue(5, 1.5), lastValue(9, -2.5), none)))
                .containsExactly(row(-2.5));
        assertThat(rows(query, List.of(none, lastValue(9, -2.5), lastValue(8, 3))))
                .containsExactly(row(-2.5));
        assertThat(rows(query, List.of(none, none))).containsExactly(row((Object) null));
    }

    @Test
    void nullsAreSortedAsGreaterThanAllValues() {
        var found =
                region(
                        new Found(0, "a", 0, 0),
                        new Found(0, "b", 1, Double.NaN),
                        new Found(0, "c", 1, -2),
                        new Found(0, "d", 1, 3));
        var start = "SELECT host, max(usage) AS m FROM cpu GROUP BY host ORDER BY m ";
        assertThat(rows(query(start), List.of(found)))
                .extracting(List::getFirst)
                .containsExactly("c", "d", "b", "a");
        assertThat(rows(query(start + "DESC"), List.of(found)))
                .extracting(List::getFirst)
                .containsExactly("a", "b", "d", "c");
    }

    @Test
    void withoutGroupByThereIsAlwaysOneRow() {
        assertThat(rows(query("SELECT count(*), sum(usage) FROM cpu"), List.of()))
                .containsExactly(row(0L, null));
        assertThat(rows(query("SELECT host, count(*) FROM cpu GROUP BY 1"), List.of())).isEmpty();
    }

    @Test
    void groupsOfAPartitionedTableAreAddedUpUnlessTheyHaveThePartitionColumn() {
        var rule =
                new PartitionRule(
                        List.of("host"),
                        List.of(host(Operator.LT, "b"), host(Operator.GT_EQ, "b")));
        var table = new Table(TABLE.id(), TABLE.name(), TABLE.schema(), rule);

        var byTime =
                query(
                        "SELECT date_trunc('minute', ts) AS t, sum(usage) FROM cpu GROUP BY t",
                        table);
        assertThat(rows(byTime, List.of(all(1, 2), all(1, 3))))
                .containsExactly(row(60_000_000L, 5.0));

        var byHost =
                query("SELECT host, sum(usage) FROM cpu GROUP BY host ORDER BY host DESC", table);
        var one = region(new Found(0, "a", 1, 2));
        var other = region(new Found(0, "b", 1, 3), new Found(0, "c", 1, 4));
        assertThat(rows(byHost, List.of(one, other)))
                .containsExactly(row("c", 4.0), row("b", 3.0), row("a", 2.0));
    }

    private static PartitionExpr host(Operator operator, String value) {
        return new PartitionExpr.Comparison("host", operator, new Literal.Text(value));
    }

    /// A region with one group, which has no tags.
    private static List<AggregateGroups> all(long minute, double sum) {
        return List.of(
                new AggregateGroups(
                        new long[] {minute},
                        new byte[][] {{}},
                        new long[][] {{1}},
                        new long[][] {{Double.doubleToRawLongBits(sum)}}));
    }
}
