package terrane.core.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.partition.PartitionExpr.Comparison;
import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.List;

class SharesTest {
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(
                                    2,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.LAST_ROW);

    /// The two halves of each kind of rule.
    private static final List<List<PartitionExpr>> RULES =
            List.of(
                    halves(PartitionHash.OF_ALL_TAGS),
                    halves(new PartitionHash(1, false)),
                    halves(PartitionHash.OF_BATCHES),
                    List.of(host(Operator.LT), host(Operator.GT_EQ)));

    private static List<PartitionExpr> halves(PartitionHash hash) {
        return List.of(
                new HashRange(hash, 0, Long.MAX_VALUE), new HashRange(hash, Long.MIN_VALUE, -1));
    }

    private static PartitionExpr host(Operator operator) {
        return new Comparison("host", operator, new Literal.Text("m"));
    }

    private static List<PartitionExpr> allHalves() {
        return RULES.stream().flatMap(List::stream).toList();
    }

    @Test
    void aWholeRuleCoversTheSharesOfAnyOther() {
        for (var rule : RULES) {
            assertThat(Shares.cover(rule, HashRange.ALL, SCHEMA)).isTrue();
            assertThat(allHalves()).allMatch(share -> Shares.cover(rule, share, SCHEMA));
        }
    }

    @Test
    void aHalfCoversOnlyItself() {
        for (var half : allHalves()) {
            assertThat(allHalves())
                    .filteredOn(share -> Shares.cover(List.of(half), share, SCHEMA))
                    .containsExactly(half);
        }
    }

    @Test
    void halvesOfDifferentRulesDoNotAddUp() {
        for (var one : RULES) {
            for (var other : RULES) {
                var mixed = List.of(one.getFirst(), other.getLast());
                assertThat(Shares.cover(mixed, HashRange.ALL, SCHEMA)).isEqualTo(one.equals(other));
            }
        }
    }
}
