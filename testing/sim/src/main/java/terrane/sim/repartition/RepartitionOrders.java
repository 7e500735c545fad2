package terrane.sim.repartition;

import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.table.Literal;
import terrane.core.table.Table;
import terrane.sim.world.SimRandom;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Chooses splits and merges of the test tables, as an operator might.
public final class RepartitionOrders {
    private static final int REGIONS_MAX = 4;

    /// Between the hosts of the writers.
    private static final List<String> BORDERS =
            List.of("h1-1", "h1-2", "h1-3", "h5", "h8-1", "h8-2", "h8-3");

    private final SimRandom random;

    public RepartitionOrders(SimRandom random) {
        this.random = random;
    }

    public RepartitionOrder any(Table table) {
        int count = table.partitions().regionCount();
        if (random.percent(10)) {
            return new RepartitionOrder.ChangeWal(random.pick(table.regions()), Optional.empty());
        }
        if (table.partitions().version() % 4 == 2) {
            var order = byHash(table);
            if (order.isPresent()) {
                return order.get();
            }
        }
        return count == 1 || (count < REGIONS_MAX && random.percent(50))
                ? split(table)
                : merge(table);
    }

    /// All regions at once, into another number of them.
    private Optional<RepartitionOrder> byHash(Table table) {
        int count = table.partitions().regionCount();
        int wanted = 1 + (count + anyPlace(REGIONS_MAX - 1)) % REGIONS_MAX;
        return table.partitions()
                .hash()
                .filter(hash -> count == 1 || !hash.isOfBatches())
                .or(() -> Optional.of(PartitionHash.OF_ALL_TAGS).filter(_ -> count == 1))
                .map(hash -> new RepartitionOrder.ByHash(table.id(), hash, wanted));
    }

    private int anyPlace(int count) {
        return random.pick(IntStream.range(0, count).boxed().toList());
    }

    public RepartitionOrder split(Table table) {
        int place = anyPlace(table.partitions().regionCount());
        return table.partitions().columns().isEmpty()
                ? new RepartitionOrder.Split(table.regionAt(place))
                : replace(table, place, place, true);
    }

    /// Two regions of comparisons may also be cut at another border.
    public RepartitionOrder merge(Table table) {
        int count = table.partitions().regionCount();
        int place = anyPlace(count - 1);
        return table.partitions().columns().isEmpty()
                ? new RepartitionOrder.Merge(table.regionAt(place), table.regionAt(place + 1))
                : replace(table, place, place + 1, count == 2 || random.percent(20));
    }

    private RepartitionOrder replace(Table table, int first, int last, boolean isCut) {
        var shares = table.partitions().regions().subList(first, last + 1);
        var from = border(shares.getFirst(), PartitionExpr.Operator.GT_EQ);
        var before = border(shares.getLast(), PartitionExpr.Operator.LT);
        var between =
                BORDERS.stream()
                        .filter(border ->
                                from.map(low -> border.compareTo(low) > 0).orElse(true)
                                        && before.map(high -> border.compareTo(high) < 0)
                                                .orElse(true))
                        .toList();
        if (!isCut || between.isEmpty()) {
            return new RepartitionOrder.Replace(table.id(), shares, List.of(range(from, before)));
        }
        var cut = Optional.of(random.pick(between));
        return new RepartitionOrder.Replace(
                table.id(), shares, List.of(range(from, cut), range(cut, before)));
    }

    private static Optional<String> border(PartitionExpr range, PartitionExpr.Operator operator) {
        if (range instanceof PartitionExpr.And(var lhs, var rhs)) {
            return border(lhs, operator).or(() -> border(rhs, operator));
        }
        return range instanceof PartitionExpr.Comparison(var _, var found, Literal.Text(var text))
                        && found == operator
                ? Optional.of(text)
                : Optional.empty();
    }

    private static PartitionExpr range(Optional<String> from, Optional<String> before) {
        return Stream.concat(
                        from.stream().map(text -> compare(PartitionExpr.Operator.GT_EQ, text)),
                        before.stream().map(text -> compare(PartitionExpr.Operator.LT, text)))
                .reduce(PartitionExpr.And::new)
                .orElseThrow();
    }

    private static PartitionExpr compare(PartitionExpr.Operator operator, String text) {
        return new PartitionExpr.Comparison("host", operator, new Literal.Text(text));
    }
}
