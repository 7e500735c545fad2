package terrane.frontend.write;

import terrane.core.RegionId;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RegionBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.rows.RowBatchSplitter;
import terrane.core.table.Table;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.write.Inserter.KeyedBatch;
import terrane.frontend.write.series.Fingerprints;
import terrane.frontend.write.series.Numbering;
import terrane.frontend.write.series.SeriesNumberCache;
import terrane.frontend.write.series.SeriesNumberCache.Hits;
import terrane.frontend.write.series.SeriesNumberCache.Scope;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Writes the rows of one request: by number those whose series the cache knows, and the others
/// with their tags, whose numbers it learns.
///
/// Its client must be allowed to write to the whole database. Used once.
public final class NumberedWrite {
    /// What a row takes at most beside its tags.
    private static final int ROW_BYTES = 48;

    /// The rows that have fingerprints.
    public interface Source {
        /// Their time, and then their fields in the order of their ids.
        RowBatch withoutTags(Table table, int[] rows);

        /// Any thread may call this.
        ///
        /// @return fewer if some do not belong to the table any more
        List<RowBatch> withTags(Table table, int[] rows);
    }

    /// @param fingerprints for each row its place among the fingerprints, or -1
    public record Tagged(TableRows rows, int[] fingerprints) {}

    private record Found(Table table, Hits hits) {}

    private final Inserter inserter;
    private final SeriesNumberCache numbers;
    private final String database;
    private final Fingerprints fingerprints;
    private final long revision;
    private final List<Found> found = new ArrayList<>();
    private int batchCount;

    /// Looks the series up.
    public NumberedWrite(
            Inserter inserter,
            CatalogCache catalog,
            SeriesNumberCache numbers,
            String database,
            Fingerprints fingerprints) {
        this.inserter = inserter;
        this.numbers = numbers;
        this.database = database;
        this.fingerprints = fingerprints;
        this.revision = catalog.metricsRevision();
        for (var hits : numbers.find(fingerprints)) {
            var scope = hits.scope();
            var table = catalog.table(scope.region().table()).orElse(null);
            if (scope.revision() == revision
                    && scope.database().equals(database)
                    && table != null
                    && !table.schema().keepsNoRows()
                    && !table.partitions().isByBatch()
                    && table.share(scope.region()).isPresent()) {
                found.add(new Found(table, hits));
            }
        }
    }

    /// Which of the rows with fingerprints need no tags.
    public boolean[] known() {
        boolean[] isKnown = new boolean[fingerprints.count()];
        for (var each : found) {
            for (int row : each.hits().rows()) {
                isKnown[row] = true;
            }
        }
        return isKnown;
    }

    public int knownCount() {
        int count = 0;
        for (var each : found) {
            count += each.hits().rows().length;
        }
        return count;
    }

    /// Blocks and fails as [Inserter#write] does.
    ///
    /// @param others all rows that are not [#known]
    /// @param keys fresh ones
    /// @return how many rows were written
    public long write(
            Source source,
            List<Tagged> others,
            IdempotencyKeyFactory.RequestKeys keys,
            WriteDeadline deadline)
            throws InterruptedException {
        var regions = new ArrayList<List<KeyedBatch>>();
        for (var each : found) {
            regions.add(numbered(each, source, keys));
        }
        for (var tagged : others) {
            if (!tagged.rows().table().schema().keepsNoRows()) {
                regions.addAll(tagged(tagged, keys));
            }
        }
        var outcomes = inserter.writeEach(regions, deadline);
        if (outcomes.error().isPresent()) {
            throw outcomes.error().get();
        }
        long written = 0;
        for (var region : outcomes.regions()) {
            written += region.writtenRows();
        }
        return written;
    }

    private List<KeyedBatch> numbered(
            Found all, Source source, IdempotencyKeyFactory.RequestKeys keys) {
        var table = all.table();
        var scope = all.hits().scope();
        var batches = new ArrayList<KeyedBatch>();
        for (int from = 0; from < all.hits().rows().length; ) {
            int to = endOfBatch(all.hits().rows(), from);
            int[] rows = Arrays.copyOfRange(all.hits().rows(), from, to);
            byte[] bytes =
                    NumberedBatch.ofKnown(
                                    scope.dictionary(),
                                    Arrays.copyOfRange(all.hits().numbers(), from, to),
                                    source.withoutTags(table, rows))
                            .encode();
            var batch =
                    new RegionBatch(
                            scope.region(),
                            table.name().table(),
                            batchCount++,
                            rows.length,
                            table.schema().version(),
                            bytes);
            batches.add(
                    new KeyedBatch(
                            batch,
                            keys,
                            new Numbering.Known(
                                    scope.epoch(), () -> withTags(table, scope, source, rows))));
            from = to;
        }
        return batches;
    }

    /// A key means the same rows with numbers and with tags, so these must fit into one record too.
    private int endOfBatch(int[] rows, int from) {
        int end = Math.min(rows.length, from + RowBatch.ROWS_MAX);
        long bytes = 0;
        for (int at = from; at < end; at++) {
            bytes += fingerprints.tagBytesMax(rows[at]) + ROW_BYTES;
            if (bytes > RegionBatch.ROW_BYTES_MAX && at > from) {
                return at;
            }
        }
        return end;
    }

    private byte[] withTags(Table table, Scope scope, Source source, int[] rows) {
        numbers.forget(scope);
        var batches = source.withTags(table, rows);
        if (batches.size() != 1
                || batches.getFirst().rowCount() != rows.length
                || !Arrays.stream(inserter.locateStored(table, batches.getFirst()))
                        .allMatch(place -> table.regionAt(place).equals(scope.region()))) {
            throw MetricWriter.dropped();
        }
        return RowBatchCodec.encode(batches.getFirst(), table.schema());
    }

    private List<List<KeyedBatch>> tagged(Tagged tagged, IdempotencyKeyFactory.RequestKeys keys) {
        var byRegion = fingerprintsByRegion(tagged);
        var regions = new ArrayList<List<KeyedBatch>>();
        for (var batches : inserter.splitStored(List.of(tagged.rows()))) {
            int[] all = byRegion.getOrDefault(batches.getFirst().region(), new int[0]);
            var keyed = new ArrayList<KeyedBatch>();
            int from = 0;
            for (var batch : batches) {
                var numbering =
                        all.length == 0
                                ? Numbering.NONE
                                : wanted(
                                        batch,
                                        Arrays.copyOfRange(all, from, from + batch.rowCount()));
                keyed.add(new KeyedBatch(batch.numbered(batchCount++), keys, numbering));
                from += batch.rowCount();
            }
            regions.add(keyed);
        }
        return regions;
    }

    /// In the order in which the batches of each region have the rows. Empty if a series has no
    /// region of its own.
    private Map<RegionId, int[]> fingerprintsByRegion(Tagged tagged) {
        var table = tagged.rows().table();
        if (table.partitions().isByBatch()) {
            return Map.of();
        }
        int regionCount = table.partitions().regionCount();
        if (regionCount == 1) {
            return Map.of(table.regionAt(0), tagged.fingerprints());
        }
        int[] places =
                tagged.rows().batches().stream()
                        .flatMapToInt(batch ->
                                Arrays.stream(
                                        inserter.locateStored(table, batch), 0, batch.rowCount()))
                        .toArray();
        int[][] rows = RowBatchSplitter.rowsOf(places.length, places, regionCount);
        var byRegion = new HashMap<RegionId, int[]>();
        for (int place = 0; place < regionCount; place++) {
            byRegion.put(
                    table.regionAt(place),
                    Arrays.stream(rows[place]).map(row -> tagged.fingerprints()[row]).toArray());
        }
        return Collections.unmodifiableMap(byRegion);
    }

    private Numbering wanted(RegionBatch batch, int[] rows) {
        return new Numbering.Wanted((epoch, dictionary, ofSeries) -> {
            long[] series = new long[rows.length];
            PackedBatch.read(batch.bytes()).readSeries(series, 0);
            int[] ofRows = new int[rows.length];
            Arrays.setAll(ofRows, row -> ofSeries[(int) series[row]]);
            numbers.learn(
                    fingerprints,
                    new Hits(
                            new Scope(database, revision, batch.region(), epoch, dictionary),
                            rows,
                            ofRows));
        });
    }
}
