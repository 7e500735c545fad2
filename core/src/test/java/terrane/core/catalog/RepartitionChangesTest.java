package terrane.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.Golden;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.repartition.RepartitionCodec;
import terrane.core.repartition.RepartitionMetrics;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.repartition.RepartitionPlan;
import terrane.core.repartition.RepartitionState;
import terrane.core.repartition.RuleEdit;
import terrane.core.table.Literal;
import terrane.core.table.Table;

import java.util.List;
import java.util.Optional;

class RepartitionChangesTest {
    private static final ProcedureId SPLIT = CatalogTown.procedure(10);
    private static final TableId TABLE = TableId.FIRST;

    private final CatalogTown town = CatalogTown.withTable();

    private static PartitionExpr host(PartitionExpr.Operator operator, String value) {
        return new PartitionExpr.Comparison("host", operator, new Literal.Text(value));
    }

    private Table table() {
        return town.catalog.table(TABLE).orElseThrow().table();
    }

    private Change.SubmitRepartition submit() {
        var edit =
                RuleEdit.ofConditions(
                        table(),
                        List.of(host(PartitionExpr.Operator.LT, "h")),
                        List.of(
                                host(PartitionExpr.Operator.LT, "c"),
                                new PartitionExpr.And(
                                        host(PartitionExpr.Operator.GT_EQ, "c"),
                                        host(PartitionExpr.Operator.LT, "h"))));
        return new Change.SubmitRepartition(
                new RepartitionPlan(
                        edit.toAncestry(
                                SPLIT, table(), town.catalog.unusedRegionNumber(table()), true),
                        Optional.empty(),
                        MigrationPlan.Limits.DEFAULT,
                        Optional.of("busy"),
                        CatalogTown.NOW));
    }

    private static Change save(RepartitionState state) {
        return save(state, List.of());
    }

    private static Change save(RepartitionState state, List<WalPartition> wals) {
        return new Change.SaveRepartition(
                SPLIT,
                state,
                state == RepartitionState.OPENING
                        ? List.of(CatalogTown.procedure(11), CatalogTown.procedure(12))
                        : List.of(),
                wals,
                "",
                RepartitionMetrics.NOTHING,
                CatalogTown.NOW);
    }

    List<Change> oneOfEach() {
        return List.of(
                submit(),
                save(RepartitionState.OPENING),
                new Change.ForgetRetired(TABLE.region(0)));
    }

    private void open() {
        town.catalog.formatLevel = FormatLevel.REPARTITION;
        town.done(submit());
        town.done(save(RepartitionState.OPENING));
    }

    private void switchOver() {
        town.done(CatalogTown.save(11, 1, new MigrationState.Completed()));
        town.done(CatalogTown.save(12, 1, new MigrationState.Completed()));
        town.done(save(RepartitionState.SWITCHING));
    }

    @Test
    void theRuleChangesOnlyWhenTheChildrenLeadAndThenForGood() {
        open();
        assertThat(town.apply(save(RepartitionState.SWITCHING)))
                .isInstanceOf(ChangeResult.Stale.class);
        assertThat(table().partitions().numbers()).containsExactly(0, 1);
        switchOver();
        assertThat(table().partitions().numbers()).containsExactly(2, 3, 1);
        assertThat(town.apply(save(RepartitionState.ROLLED_BACK)))
                .isInstanceOf(ChangeResult.Stale.class);
    }

    @Test
    void theNumbersOfChildrenThatWereRolledBackAreNotUsedAgain() {
        open();
        town.done(save(RepartitionState.ROLLED_BACK));
        assertThat(town.catalog.retired())
                .extracting(RegionRecord::id)
                .containsExactly(TABLE.region(2), TABLE.region(3));
        assertThat(town.catalog.unusedRegionNumber(table())).isEqualTo(4);
    }

    @Test
    void aCutOfTheBalancerStaysLooseAndOneOfAUserDoesNot() {
        open();
        switchOver();
        var rule = table().partitions();
        assertThat(rule.loose()).containsExactly(3);
        var again =
                rule.replace(
                        List.of(3),
                        rule.columns(),
                        List.of(rule.share(1), rule.share(1)),
                        4,
                        false);
        assertThat(again.loose()).containsExactly(4);
        assertThat(
                        rule.replace(List.of(2, 3), rule.columns(), List.of(rule.share(0)), 4, true)
                                .loose())
                .isEmpty();
    }

    @Test
    void childrenGetTheNamedPartitionsIfTheseAreInUse() {
        town.catalog.formatLevel = FormatLevel.GROWTH;
        town.done(submit());
        var used = new WalPartition("wal-1", 0);
        var gone = new WalPartition("wal-7", 0);
        assertThat(town.apply(save(RepartitionState.OPENING, List.of(used))))
                .isInstanceOf(ChangeResult.Refused.class);
        assertThat(town.apply(save(RepartitionState.OPENING, List.of(used, gone))))
                .isInstanceOf(ChangeResult.Stale.class);

        var opening = save(RepartitionState.OPENING, List.of(used, used));
        Golden.check("repartition-changes-20", ChangeCodec.encode(opening));
        town.done(ChangeCodec.decode(Golden.read("repartition-changes-20")));
        assertThat(town.catalog.regions())
                .filteredOn(region -> region.id().number() >= 2)
                .extracting(RegionRecord::wal)
                .containsExactly(used, used);
    }

    @Test
    void anOrderForEqualRangesStaysReadable() {
        var order = new RepartitionOrder.ByHash(TABLE, new PartitionHash(3, false), 300);
        var out = new ByteWriter();
        RepartitionCodec.order(out, order);
        Golden.check("repartition-order-20", out.toBytes());
        assertThat(RepartitionCodec.order(new ByteReader(out.toBytes()))).isEqualTo(order);
    }

    @Test
    void aSplitThatLeavesAGapIsRefused() {
        var edit =
                RuleEdit.ofConditions(
                        table(),
                        List.of(host(PartitionExpr.Operator.LT, "h")),
                        List.of(
                                host(PartitionExpr.Operator.LT, "b"),
                                host(PartitionExpr.Operator.EQ, "c")));
        assertThatThrownBy(() -> edit.toAncestry(SPLIT, table(), 2, false))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    @Test
    void changesAndTheCatalogWithThemStayReadable() {
        var out = new ByteWriter();
        for (var change : oneOfEach()) {
            byte[] bytes = ChangeCodec.encode(change);
            assertThat(ChangeCodec.decode(bytes)).isEqualTo(change);
            out.bytes(bytes);
        }
        Golden.check("repartition-changes-7", out.toBytes());
        open();
        switchOver();
        town.done(save(RepartitionState.SETTLING));
        town.done(save(RepartitionState.SPREADING));
        Golden.check("catalog-repartition-7", town.bytes());
        var back = CatalogTown.decoded(Golden.read("catalog-repartition-7"));
        assertThat(back.table(TABLE).orElseThrow().table()).isEqualTo(table());
        assertThat(back.procedures()).containsExactlyElementsOf(town.catalog.procedures());
        assertThat(back.retired()).extracting(RegionRecord::id).containsExactly(TABLE.region(0));
    }
}
