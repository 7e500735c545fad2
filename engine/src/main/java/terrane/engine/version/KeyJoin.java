package terrane.engine.version;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.rows.Dictionary;
import terrane.core.scan.TimeRange;
import terrane.engine.series.SortedSource;

import java.io.IOException;
import java.util.BitSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Finds the [SharedRows] of two flat sources: first the *candidates*, whose hashes are on both
/// sides, and then those of them whose keys are. It holds the smaller side in portions, and reads
/// the other once for each.
final class KeyJoin {
    static final long BYTES_MAX = HeapLimit.of(256L << 20, 64);

    private final TimeRange times;
    private final boolean holdsNewer;
    private final VersionSource held;
    private final VersionSource probed;
    private final long bytesMax;
    private final BiFunction<VersionSource, TimeRange, KeyCursor> opener;
    private final BitSet heldCandidates = new BitSet();
    private final BitSet probedCandidates = new BitSet();

    /// @param bytesMax of a portion
    KeyJoin(
            VersionSource older,
            VersionSource newer,
            long bytesMax,
            BiFunction<VersionSource, TimeRange, KeyCursor> opener) {
        this.times = older.times().intersection(newer.times());
        this.holdsNewer =
                newer.rowCount() * newer.times().shareIn(times)
                        <= older.rowCount() * older.times().shareIn(times);
        this.held = holdsNewer ? newer : older;
        this.probed = holdsNewer ? older : newer;
        this.bytesMax = bytesMax;
        this.opener = opener;
    }

    /// @param newerRows is asked only for states
    SharedRows find(SortedSource newerRows) throws IOException {
        try (var rows = opener.apply(held, times)) {
            for (var portion = hashes(rows); !portion.isEmpty(); portion = hashes(rows)) {
                findCandidates(portion);
            }
        }
        var found = new SharedRows.Builder(newerRows);
        try (var rows = opener.apply(held, times)) {
            while (!heldCandidates.isEmpty() && rows.advance(heldCandidates)) {
                comparePortion(rows, found);
            }
        }
        return found.build();
    }

    private RowsByHash hashes(KeyCursor rows) throws IOException {
        var hashes = LongStream.builder();
        var numbers = IntStream.builder();
        for (long bytes = 0; bytes < bytesMax && rows.advance(); bytes += RowsByHash.ROW_BYTES) {
            hashes.add(rows.hash());
            numbers.add(rows.row());
        }
        return new RowsByHash(hashes.build().toArray(), numbers.build().toArray());
    }

    private void findCandidates(RowsByHash portion) throws IOException {
        try (var rows = opener.apply(probed, times)) {
            while (rows.advance()) {
                if (portion.find(rows.hash(), heldCandidates)) {
                    probedCandidates.set(rows.row());
                }
            }
        }
    }

    /// @param heldRows stands at the portion's first candidate
    private void comparePortion(KeyCursor heldRows, SharedRows.Builder into) throws IOException {
        var keys = new Dictionary();
        var numbers = IntStream.builder();
        do {
            byte[] key = heldRows.key();
            int next = keys.size();
            if (keys.code(key, 0, key.length) != next) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_FILE,
                        "a file has two versions of a row: %s",
                        held.name());
            }
            numbers.add(heldRows.row());
        } while (keys.sizeBytes() < bytesMax && heldRows.advance(heldCandidates));
        int[] byCode = numbers.build().toArray();
        try (var rows = opener.apply(probed, times)) {
            while (rows.advance(probedCandidates)) {
                int code = keys.find(rows.key());
                if (code >= 0) {
                    into.add(
                            holdsNewer ? rows.row() : byCode[code],
                            holdsNewer ? byCode[code] : rows.row());
                    probedCandidates.clear(rows.row());
                }
            }
        }
    }
}
