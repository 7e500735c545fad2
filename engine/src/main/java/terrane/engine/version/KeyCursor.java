package terrane.engine.version;

import org.jspecify.annotations.Nullable;

import terrane.core.bytes.ByteWriter;
import terrane.core.cardinality.SeriesHash;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.flat.FlatCursor;
import terrane.engine.flat.FlatPart;
import terrane.engine.flat.FlatRequest;
import terrane.engine.merge.RowRanges;
import terrane.engine.page.ScanCache;
import terrane.engine.series.TagValues;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Goes through the rows of some times in a flat source, and gives the *key* of each: its tags and
/// its time, which its versions have in common.
final class KeyCursor implements Closeable {
    private final VersionSource source;
    private final List<Column> tags;
    private final FlatCursor rows;
    private final ScanCache cache;
    private final BooleanSupplier isCancelled;

    /// The time and the tags of the run, once they are needed.
    private final List<ColumnValues> columns = new ArrayList<>();

    private long @Nullable [] hashes;

    /// Among the selected rows of the run.
    private int next;

    private int place;

    /// The tags also decide where a run ends.
    private record HashesOf(List<Column> tags) {}

    private record Hashes(long[] ofRows) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return (long) Long.BYTES * ofRows.length;
        }
    }

    KeyCursor(
            TableSchema schema,
            VersionSource source,
            TimeRange times,
            ScanCache cache,
            BooleanSupplier isCancelled) {
        this.source = source;
        this.tags = schema.tags();
        this.rows =
                new FlatCursor(
                        FlatRequest.ofKeys(schema),
                        FlatPart.whole(source.rows(), times, RowRanges.NONE, Optional.empty()));
        this.cache = cache;
        this.isCancelled = isCancelled;
    }

    /// @return false at the end
    boolean advance() throws IOException {
        while (next == rows.count()) {
            if (isCancelled.getAsBoolean()) {
                throw new InterruptedIOException("the query was cancelled");
            }
            if (!rows.advance()) {
                return false;
            }
            next = 0;
            columns.clear();
            hashes = null;
        }
        place = rows.selected()[next++];
        return true;
    }

    /// The same, to the next of some rows.
    boolean advance(BitSet wanted) throws IOException {
        while (advance()) {
            if (wanted.get(row())) {
                return true;
            }
        }
        return false;
    }

    int row() {
        return rows.run().firstRow() + place;
    }

    byte[] key() throws IOException {
        var key = new ByteWriter(64);
        for (var column : columns()) {
            key.bool(column.isNull(place));
            if (!column.isNull(place)) {
                key.bytes(TagValues.bytes(column, place));
            }
        }
        return key.toBytes();
    }

    /// Of the key. The cache keeps it, because a source is compared with many others.
    long hash() throws IOException {
        if (hashes == null) {
            var key = new ScanCache.Key(source.name(), new HashesOf(tags), rows.run().firstRow());
            if (cache.find(key) instanceof Hashes known) {
                hashes = known.ofRows();
            } else {
                hashes = hashRun();
                cache.put(key, new Hashes(hashes));
            }
        }
        return hashes[place];
    }

    private long[] hashRun() throws IOException {
        long[] times = ((ColumnValues.Longs) columns().getFirst()).values();
        long[] mixed = Arrays.copyOf(times, rows.run().to());
        for (var tag : columns.subList(1, columns.size())) {
            for (int row = 0; row < mixed.length; row++) {
                long own = tag.isNull(row) ? 0 : SeriesHash.of(TagValues.bytes(tag, row));
                mixed[row] = SeriesHash.of(mixed[row], own);
            }
        }
        return mixed;
    }

    private List<ColumnValues> columns() throws IOException {
        while (columns.size() <= tags.size()) {
            columns.add(rows.run().values(FlatRequest.TIME + columns.size()));
        }
        return columns;
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
