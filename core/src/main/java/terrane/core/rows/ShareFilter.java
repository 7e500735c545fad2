package terrane.core.rows;

import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionGrid;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.Shares;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.LiteralComparator;
import terrane.core.table.TableSchema;
import terrane.core.tags.SeriesTag;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Tests whether series belong to the share of a region. It agrees with [RegionLocator].
public final class ShareFilter {
    private ShareFilter() {}

    /// @param tags of some series; one that is missing is null in all of them
    /// @return takes the number of a series. For one thread
    public static IntPredicate of(
            PartitionExpr share, TableSchema schema, List<? extends SeriesTag> tags) {
        return switch (share) {
            case PartitionExpr.And(var lhs, var rhs) ->
                    of(lhs, schema, tags).and(of(rhs, schema, tags));
            case PartitionExpr.Or(var lhs, var rhs) ->
                    of(lhs, schema, tags).or(of(rhs, schema, tags));
            case PartitionExpr.Comparison comparison -> comparing(comparison, schema, tags);
            // A region that has taken a batch has taken all of its series.
            case PartitionExpr.HashRange range when range.hash().isOfBatches() -> _ -> true;
            case PartitionExpr.HashRange range -> {
                var points = new SeriesPoints(range.hash(), tags);
                yield series -> range.isAll() || points.isIn(range, series);
            }
        };
    }

    /// Whether a series is in each of some shares.
    public static IntPredicate ofAll(
            List<PartitionExpr> shares, TableSchema schema, List<? extends SeriesTag> tags) {
        return shares.stream()
                .map(share -> of(share, schema, tags))
                .reduce(IntPredicate::and)
                .orElse(_ -> true);
    }

    /// Whether the test of a share may look at a tag.
    public static boolean reads(PartitionExpr share, Column tag) {
        if (!(share instanceof PartitionExpr.HashRange(var hash, long first, long last))) {
            return Shares.columns(List.of(share)).contains(tag.name());
        }
        boolean dividesLeads = (int) first != 0 || (int) last != -1;
        return dividesLeads || hash.leadId() == PartitionHash.NO_LEAD || hash.leadId() == tag.id();
    }

    private static IntPredicate comparing(
            PartitionExpr.Comparison comparison,
            TableSchema schema,
            List<? extends SeriesTag> tags) {
        var column = schema.column(comparison.column()).orElseThrow();
        boolean holdsForNull = PartitionGrid.holds(comparison.operator(), -1);
        var tag =
                tags.stream()
                        .filter(each -> each.columnId() == column.id())
                        .findFirst()
                        .orElse(null);
        if (tag == null) {
            return _ -> holdsForNull;
        }
        var order = LiteralComparator.of(column.type());
        return series -> {
            int code = tag.codes()[series];
            return code == 0
                    ? holdsForNull
                    : PartitionGrid.holds(
                            comparison.operator(),
                            order.compare(
                                    literal(tag.type(), tag.value(code - 1)), comparison.value()));
        };
    }

    private static Literal literal(ColumnType type, byte[] value) {
        return switch (type.physical()) {
            case BYTES -> new Literal.Text(new String(value, StandardCharsets.UTF_8));
            case LONG -> new Literal.Whole(TagBytes.toLong(type, value));
            case DOUBLE -> new Literal.Real(TagBytes.toDouble(value));
        };
    }

    /// The rows of a batch that lie in none of the shares.
    ///
    /// @return empty if there are none; the batch itself if they are all
    public static Optional<PackedBatch> outside(
            List<PartitionExpr> shares, PackedBatch batch, TableSchema schema) {
        var tags = batch.tags();
        var inside =
                shares.stream()
                        .map(share -> of(share, schema, tags))
                        .reduce(_ -> false, IntPredicate::or);
        long[] series = new long[batch.rowCount()];
        batch.readSeries(series, 0);
        int[] rows =
                IntStream.range(0, series.length)
                        .filter(row -> !inside.test((int) series[row]))
                        .toArray();
        if (rows.length == 0 || rows.length == series.length) {
            return rows.length == 0 ? Optional.empty() : Optional.of(batch);
        }
        return Optional.of(
                PackedBatch.read(
                        new PackedBatchCutter(batch, RowBatchCodec.decodeKeys(batch))
                                .encode(rows)));
    }
}
