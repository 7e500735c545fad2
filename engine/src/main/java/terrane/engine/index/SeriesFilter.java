package terrane.engine.index;

import terrane.core.partition.PartitionExpr;
import terrane.core.rows.ShareFilter;
import terrane.core.rows.TagBytes;
import terrane.core.scan.LabelTerms;
import terrane.core.scan.Predicate;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.tags.TagSieve;
import terrane.engine.tags.TagExamples;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Those conditions of a query that an index can test. Immutable.
public final class SeriesFilter {
    private final List<OnTag> tags = new ArrayList<>();
    private final List<KeyCondition> labels = new ArrayList<>();
    private final List<Predicate> others = new ArrayList<>();
    private final Optional<String> distinct;
    private final int limit;
    private final boolean hasLabels;
    private final TableSchema schema;
    private final Optional<TagSieve> sieve;
    private final Optional<TagExamples> examples;

    /// Those among [#others].
    private final List<PartitionExpr> shares = new ArrayList<>();

    record OnTag(int columnId, KeyCondition condition) {}

    /// @param conditions on tags
    public SeriesFilter(TableSchema schema, List<Predicate> conditions, SeriesChoice choice) {
        this(schema, conditions, choice, Optional.empty());
    }

    /// @param sieve only for a physical table
    public SeriesFilter(
            TableSchema schema,
            List<Predicate> conditions,
            SeriesChoice choice,
            Optional<TagSieve> sieve) {
        this.sieve = sieve;
        this.schema = schema;
        this.hasLabels = hasLabels(schema);
        this.distinct = hasLabels ? choice.distinct() : Optional.empty();
        this.limit = hasLabels ? choice.limit() : SeriesChoice.NO_LIMIT;
        for (var condition : conditions) {
            var column = schema.column(condition.columnId()).orElseThrow();
            boolean isOnLabels = hasLabels && column.id() == MetricTables.LABELS_COLUMN;
            var values = isOnLabels ? Optional.<List<byte[]>>empty() : values(condition, column);
            var label =
                    isOnLabels
                            ? LabelTerms.condition(condition)
                            : Optional.<SeriesChoice.Condition>empty();
            if (values.isPresent()) {
                tags.add(new OnTag(column.id(), KeyCondition.ofTag(values.get())));
            } else if (label.isPresent()) {
                labels.add(KeyCondition.ofLabel(label.get()));
            } else {
                others.add(condition);
            }
            if (condition instanceof Predicate.InShare(int _, var share)) {
                shares.add(share);
            }
        }
        for (var condition : choice.conditions()) {
            if (hasLabels) {
                labels.add(KeyCondition.ofLabel(condition));
            } else {
                schema.tags().stream()
                        .filter(tag -> tag.name().equals(condition.label()))
                        .filter(tag -> tag.type() == ColumnType.STRING)
                        .forEach(tag ->
                                tags.add(new OnTag(tag.id(), KeyCondition.ofTag(condition))));
            }
        }
        this.examples =
                choice.distinct()
                        .filter(_ ->
                                !hasLabels(schema)
                                        && others.isEmpty()
                                        && testsOnlyTexts(choice, schema))
                        .map(label -> TagExamples.of(schema, label));
    }

    private static boolean testsOnlyTexts(SeriesChoice choice, TableSchema schema) {
        return choice.conditions().stream()
                .noneMatch(each ->
                        schema.tags().stream()
                                .anyMatch(tag ->
                                        tag.name().equals(each.label())
                                                && tag.type() != ColumnType.STRING));
    }

    /// What [#distinct] is for an ordinary table.
    Optional<TagExamples> examples() {
        return examples;
    }

    /// Whether this is the schema of a physical table.
    public static boolean hasLabels(TableSchema schema) {
        return schema.options().containsKey(MetricTables.PHYSICAL);
    }

    /// The values that a condition lists, as [TagBytes].
    private static Optional<List<byte[]>> values(Predicate condition, Column column) {
        List<Literal> literals;
        if (condition instanceof Predicate.In in) {
            literals = in.values();
        } else if (condition instanceof Predicate.Compare(int _, var operator, var value)
                && operator == PartitionExpr.Operator.EQ) {
            literals = List.of(value);
        } else {
            return Optional.empty();
        }
        var values = new ArrayList<byte[]>();
        var type = column.type();
        for (var literal : literals) {
            if (type == ColumnType.STRING && literal instanceof Literal.Text(var text)) {
                values.add(text.getBytes(StandardCharsets.UTF_8));
            } else if (literal instanceof Literal.Whole(long number) && isIn(type, number)) {
                values.add(TagBytes.of(type, number));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(values);
    }

    private static boolean isIn(ColumnType type, long number) {
        return switch (type.kind()) {
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32 -> true;
            case UINT64 -> number >= 0;
            default -> false;
        };
    }

    /// Whether an index would find all series.
    public boolean isEmpty() {
        return tags.isEmpty()
                && labels.isEmpty()
                && distinct.isEmpty()
                && !isListing()
                && sieve.isEmpty()
                && examples.isEmpty();
    }

    public boolean hasRanges() {
        for (var each : tags) {
            if (each.condition().needsRanges()) {
                return true;
            }
        }
        return false;
    }

    public boolean hasLabelConditions() {
        return !labels.isEmpty();
    }

    /// The conditions that the series which an index finds may still fail.
    public List<Predicate> others() {
        return others;
    }

    /// Of [#others], what spares a search some series.
    public LabelRange range() {
        return LabelRange.of(hasLabels ? others : List.of());
    }

    boolean hasLabels() {
        return hasLabels;
    }

    List<OnTag> tags() {
        return tags;
    }

    List<KeyCondition> labels() {
        return labels;
    }

    /// See [SeriesChoice#distinct]. Empty if some of the series that an index finds may be left out
    /// later: then they cannot stand for others.
    Optional<String> distinct() {
        return others.size() == shares.size() ? distinct : Optional.empty();
    }

    /// See [SeriesChoice#limit], and [#distinct] for when there is none.
    int limit() {
        return others.size() == shares.size() ? limit : SeriesChoice.NO_LIMIT;
    }

    /// Whether some of the series that meet the conditions stand for the others.
    boolean isListing() {
        return distinct().isPresent() || limit() < SeriesChoice.NO_LIMIT;
    }

    /// What an index of labels must test in each series that it takes. One of another region may
    /// not stand for others.
    Optional<TagSieve> sieve() {
        if (shares.isEmpty() || !isListing()) {
            return sieve;
        }
        return Optional.of(all -> {
            var isOwn = ShareFilter.ofAll(shares, schema, all);
            return sieve.isEmpty() ? isOwn : isOwn.and(sieve.get().open(all));
        });
    }
}
