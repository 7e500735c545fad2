package terrane.engine.flat;

import terrane.core.partition.PartitionExpr;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.ShareFilter;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.engine.merge.RowRanges;
import terrane.engine.page.ScanCache;
import terrane.engine.page.ValuePage;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.TagValues;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// Finds the rows of a flat source that are in the share of a region. That takes their tags, and
/// longer than most queries, so a cache keeps a bit for each.
///
/// @param source names the source for the cache
public record OwnRows(Object source, SeriesRequest request, ScanCache cache) {
    private record Kind(List<PartitionExpr> shares, int schemaVersion) {}

    private record Bits(long[] words) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return (long) Long.BYTES * words.length;
        }
    }

    /// @return empty if the request has no share
    public static Optional<OwnRows> of(Object source, SeriesRequest request, ScanCache cache) {
        return request.shares().isEmpty()
                ? Optional.empty()
                : Optional.of(new OwnRows(source, request, cache));
    }

    /// The tags that decide whether a row is in the shares of a request.
    public static List<Integer> tagIds(SeriesRequest request) {
        var shares = request.shares();
        return request.schema().tags().stream()
                .filter(tag -> shares.stream().anyMatch(share -> ShareFilter.reads(share, tag)))
                .map(Column::id)
                .toList();
    }

    /// A bit for each row of a part, from its first on. Not to be changed.
    long[] in(FlatPart part) throws IOException {
        var key =
                new ScanCache.Key(
                        source,
                        new Kind(request.shares(), request.schema().version()),
                        part.from());
        if (cache.find(key) instanceof Bits known) {
            return known.words();
        }
        long[] words = find(part);
        cache.put(key, new Bits(words));
        return words;
    }

    private long[] find(FlatPart part) throws IOException {
        var schema = request.schema();
        var shares = request.shares();
        var ids = tagIds(request);
        var keys = FlatRequest.ofTags(schema, ids);
        var all =
                new FlatPart(
                        part.source(),
                        part.from(),
                        part.to(),
                        TimeRange.ALL,
                        RowRanges.NONE,
                        Optional.empty());
        var own = new BitSet();
        int count = 0;
        try (var cursor = new FlatCursor(keys, all)) {
            while (cursor.advance()) {
                var run = cursor.run();
                var tags = new ArrayList<PackedBatch.Tag>();
                for (int id : ids) {
                    tags.add(TagValues.ofRows(run.values(keys.series().place(id)), run.to()));
                }
                var isIn = ShareFilter.ofAll(shares, schema, tags);
                for (int row = 0; row < run.to(); row++) {
                    own.set(count++, isIn.test(row));
                }
            }
        }
        return Arrays.copyOf(own.toLongArray(), ValuePage.maskWords(count) + 1);
    }
}
