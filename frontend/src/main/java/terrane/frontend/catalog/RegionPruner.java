package terrane.frontend.catalog;

import terrane.core.partition.PartitionExpr;
import terrane.core.rows.RegionLocator;
import terrane.core.rows.RowBatch;
import terrane.core.rows.TagBytes;
import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.Table;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Finds the regions that rows belong to, and the regions that a scan can leave out.
public final class RegionPruner {
    /// With more combinations of constants than this, a scan reads all regions.
    private static final int COMBINATIONS_MAX = 1_000;

    private final Table table;
    private final RegionLocator locator;
    private final List<Column> columns;

    public RegionPruner(Table table) {
        this.table = table;
        this.locator = new RegionLocator(table.partitions(), table.schema());
        this.columns =
                table.partitions().columns().stream()
                        .map(name -> table.schema().column(name).orElseThrow())
                        .toList();
    }

    /// The table for which this pruner was made.
    public Table table() {
        return table;
    }

    public int regionCount() {
        return table.partitions().regionCount();
    }

    /// The place of the region of each row.
    public int[] locate(RowBatch batch) {
        return locator.locate(batch);
    }

    /// The places of the regions that may hold a row that satisfies all predicates, ascending.
    /// Regions are left out only if the predicates bind every partition column to constants, or the
    /// lead of a hash.
    public int[] mayHold(List<Predicate> predicates) {
        var lead = table.partitions().hash().flatMap(hash -> table.schema().column(hash.leadId()));
        var values = lead.map(column -> constants(column, predicates)).orElse(List.of());
        if (!values.isEmpty()
                && (lead.orElseThrow().type() == ColumnType.STRING
                        || values.getFirst() instanceof Literal.Whole)) {
            return values.stream()
                    .flatMapToInt(value -> locator.placesOfLead(bytes(lead.orElseThrow(), value)))
                    .distinct()
                    .sorted()
                    .toArray();
        }
        var constants = new ArrayList<List<Literal>>();
        long combinations = 1;
        for (var column : columns) {
            var bound = constants(column, predicates);
            constants.add(bound);
            combinations = Math.min(combinations * bound.size(), COMBINATIONS_MAX + 1L);
        }
        boolean[] may = new boolean[regionCount()];
        if (columns.isEmpty() || combinations == 0 || combinations > COMBINATIONS_MAX) {
            Arrays.fill(may, true);
        } else {
            mark(may, constants, new HashMap<>());
        }
        return IntStream.range(0, may.length).filter(number -> may[number]).toArray();
    }

    private static byte[] bytes(Column tag, Literal value) {
        return value instanceof Literal.Whole(long number)
                ? TagBytes.of(tag.type(), number)
                : ((Literal.Text) value).value().getBytes(StandardCharsets.UTF_8);
    }

    private void mark(boolean[] may, List<List<Literal>> constants, Map<String, Literal> chosen) {
        if (chosen.size() == columns.size()) {
            may[locator.locate(name -> Optional.ofNullable(chosen.get(name)))] = true;
            return;
        }
        var column = columns.get(chosen.size());
        for (var constant : constants.get(chosen.size())) {
            chosen.put(column.name(), constant);
            mark(may, constants, chosen);
            chosen.remove(column.name());
        }
    }

    /// The constants that a column must be equal to; empty if the predicates do not say so, or
    /// compare it with another type.
    private static List<Literal> constants(Column column, List<Predicate> predicates) {
        for (var predicate : predicates) {
            List<Literal> values =
                    switch (predicate) {
                        case Predicate.Compare compare ->
                                compare.operator() == PartitionExpr.Operator.EQ
                                        ? List.of(compare.value())
                                        : List.of();
                        case Predicate.In in -> in.values();
                        case Predicate.IsNull _, Predicate.HasTerm _, Predicate.InShare _ ->
                                List.of();
                    };
            if (predicate.columnId() == column.id()
                    && values.stream().allMatch(value -> isOf(column, value))
                    && !values.isEmpty()) {
                return values.stream().distinct().toList();
            }
        }
        return List.of();
    }

    private static boolean isOf(Column column, Literal value) {
        return switch (column.type().physical()) {
            case BYTES -> value instanceof Literal.Text;
            case LONG -> value instanceof Literal.Whole;
            case DOUBLE -> value instanceof Literal.Real;
        };
    }
}
