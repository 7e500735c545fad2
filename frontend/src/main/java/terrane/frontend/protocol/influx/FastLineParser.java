package terrane.frontend.protocol.influx;

import static terrane.frontend.protocol.influx.LineCursor.COMMA;
import static terrane.frontend.protocol.influx.LineCursor.END;
import static terrane.frontend.protocol.influx.LineCursor.SPACE;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.RegionId;
import terrane.core.rows.PackedBatchWriter;
import terrane.core.rows.RegionBatch;
import terrane.core.table.TableName;
import terrane.frontend.write.series.CacheBudget;
import terrane.query.plan.TableLookup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Parses the lines of tables that exist into batches for their regions. It remembers the series
/// and the form of earlier lines, so that it only compares the text that it has seen before and
/// reads the numbers in between. One core takes 170 to 250 ns for a line of ten tags and ten
/// integers.
///
/// It has no errors of its own: it leaves a request to [LineParser] as soon as a line has anything
/// unusual, such as a new column, an escaped string or a mistake. Both give the same rows. Not
/// thread-safe.
public final class FastLineParser {
    /// How many bytes it may read behind the last line.
    public static final int SPARE_BYTES = 64;

    /// Short lines with thousands of different fields take many times their size in batches.
    /// [LineParser] refuses a request with more.
    private static final long NULL_BYTES_MAX = HeapLimit.of(256L << 20, 16);

    private final TableLookup tables;
    private final long seed;

    /// For each database, because the same text means another series there.
    private final Map<String, SeriesCache> caches = new HashMap<>();

    private final Map<TableName, KnownTable> known = new HashMap<>();
    private final CacheBudget budget = new CacheBudget(CacheBudget.BYTES_MAX);
    private final ValueReader values = new ValueReader();
    private final TimeReader times = new TimeReader();
    private final PackedBatchWriter out = new PackedBatchWriter();
    private final TagSections tagSections = new TagSections();

    /// The tables of the request that is being read.
    private final Set<KnownTable> used = new HashSet<>();

    private Map<RegionId, List<RegionBatch>> batches = new LinkedHashMap<>();

    // Of the request that is being read.
    private String schema = TableName.SCHEMA;
    private SeriesCache cache;
    private boolean hasMetChange;
    private long nullBytes;

    /// @param seed random, for the hashes
    public FastLineParser(TableLookup tables, long seed) {
        this.tables = tables;
        this.seed = seed;
        this.cache = new SeriesCache(seed);
    }

    /// @param in the lines, and [#SPARE_BYTES] more bytes behind them, of which the first is
    ///   overwritten
    /// @param length of the lines
    /// @param nowNanos since 1970: the time of points that have none
    /// @return for each region its batches in the order in which they must be written; empty if
    ///   [LineParser] must read this request
    public Optional<List<List<RegionBatch>>> parse(
            String database, byte[] in, int length, Precision precision, long nowNanos) {
        if (budget.mustForget(
                caches.values().stream().mapToLong(SeriesCache::count).sum(),
                caches.values().stream().mapToLong(SeriesCache::sizeBytes).sum())) {
            forget();
        }
        hasMetChange = false;
        var parsed = tryParse(database, in, length, precision, nowNanos);
        // After a split, clients wait for this request, and the code of `LineParser` may be cold.
        return hasMetChange ? tryParse(database, in, length, precision, nowNanos) : parsed;
    }

    private Optional<List<List<RegionBatch>>> tryParse(
            String database, byte[] in, int length, Precision precision, long nowNanos) {
        schema = database;
        cache = caches.computeIfAbsent(database, _ -> new SeriesCache(seed));
        batches = new LinkedHashMap<>();
        times.begin(precision, nowNanos);
        in[length] = '\n';
        nullBytes = 0;
        boolean done = false;
        try {
            done = lines(in, length);
            for (var table : used) {
                done = done && encode(table);
            }
            return done ? Optional.of(new ArrayList<>(batches.values())) : Optional.empty();
        } finally {
            for (var table : used) {
                table.end(done);
            }
            used.clear();
        }
    }

    private void forget() {
        caches.clear();
        known.clear();
        tagSections.clear();
    }

    private boolean lines(byte[] in, int end) {
        var cursor = new LineCursor(in, end);
        int at = 0;
        KnownTable previous = null;
        while (at < end) {
            if (in[at] == '\n') {
                at++;
                continue;
            }
            budget.countLine();
            int entry = cache.find(in, at, end);
            if (entry < 0) {
                entry = learnSeries(cursor, at, previous);
            }
            if (entry < 0) {
                return false;
            }
            var table = cache.table(entry);
            if (table != previous && !used.contains(table) && !begin(table)) {
                return false;
            }
            previous = table;
            at = line(cursor, at + cache.length(entry) + 1, entry, table);
            if (at < 0) {
                return false;
            }
        }
        return true;
    }

    /// @return false if the table has changed, so that this parser must learn it again
    private boolean begin(KnownTable table) {
        var current = tables.stored(table.table().name());
        if (current.isEmpty() || !table.begin(current.get())) {
            forget();
            hasMetChange = true;
            return false;
        }
        used.add(table);
        return true;
    }

    /// @param previous of the line before
    /// @return the entry in the cache; -1 if [LineParser] must read the line
    private int learnSeries(LineCursor cursor, int at, @Nullable KnownTable previous) {
        cursor.at = at;
        if (cursor.atByteOrderMark()) {
            return -1;
        }
        cursor.token(COMMA | SPACE | END);
        if (cursor.length == 0 || cursor.in[at] == '#') {
            return -1;
        }
        var table = previous != null && previous.isNamedBy(cursor) ? previous : table(cursor);
        if (table == null) {
            return -1;
        }
        int series = table.learnSeries(cursor);
        return series < 0 ? -1 : cache.add(cursor.in, at, cursor.at - at, table, series);
    }

    private @Nullable KnownTable table(LineCursor cursor) {
        return known.computeIfAbsent(
                TableName.of(
                        schema,
                        new String(
                                cursor.text, cursor.from, cursor.length, StandardCharsets.UTF_8)),
                name ->
                        tables.stored(name)
                                .filter(found -> !found.isPhysical())
                                .map(found -> new KnownTable(found, tagSections))
                                .orElse(null));
    }

    /// Reads a line from its first field on.
    ///
    /// @return the beginning of the next line; -1 if [LineParser] must read this one
    private int line(LineCursor cursor, int at, int entry, KnownTable table) {
        var layout = cache.layout(entry);
        var fields = table.fields();
        int behind = layout == null ? -1 : fields.read(layout, values, cursor.in, at, cursor.end);
        if (behind < 0) {
            cursor.at = at;
            behind = fields.readByNames(cursor, values);
            if (behind < 0) {
                return -1;
            }
            cache.setLayout(entry, fields.learn(cursor.in));
        }
        int next = times.read(cursor.in, behind, cursor.end, table.nanosPerUnit());
        if (next > 0 && table.add(cache.series(entry), times.value())) {
            return encode(table) ? next : -1;
        }
        return next;
    }

    private boolean encode(KnownTable table) {
        nullBytes += table.nullBytes();
        return nullBytes <= NULL_BYTES_MAX && table.encode(out, batches);
    }
}
