package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import terrane.core.HeapLimit;
import terrane.core.rank.RankRequest;
import terrane.core.rank.RankSearch;
import terrane.core.rank.RankedValues;
import terrane.core.scan.Percentile;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Computes percentiles of [RankedValues] for the statements of one database, and tells their
/// searches what it has found.
public final class RankFunctions {
    /// Their names end so. No client may call them, because they could reach the search of another.
    public static final String SUFFIX = "quantile_of_ranks";

    /// See [SortedValues#wideQuantile].
    public static final String WIDE = "__wide_" + SUFFIX;

    private static final long READ_BYTES_MAX = HeapLimit.of(128L << 20, 32);

    private final Map<Long, RankSearch> searches = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();

    /// By their text: DuckDB passes a group's buckets once for each of its percentiles.
    private final Map<String, RankedValues> read = new ConcurrentHashMap<>();

    private final AtomicLong readBytes = new AtomicLong();

    /// A search that the functions know until this is closed.
    public final class OpenSearch implements AutoCloseable {
        private final long number = lastNumber.incrementAndGet();
        private final RankSearch search = new RankSearch(number);

        public RankSearch search() {
            return search;
        }

        public RankRequest request() {
            return search.request();
        }

        @Override
        public void close() {
            searches.remove(number);
            forgetRead();
        }
    }

    public OpenSearch open() {
        var open = new OpenSearch();
        searches.put(open.number, open.search);
        return open;
    }

    public void register(Connection connection) throws SQLException {
        for (var method : Percentile.Method.values()) {
            PartialFunctions.register(connection, method, SUFFIX, this::sorted);
        }
        new Signature(WIDE, DOUBLE, VARCHAR, DOUBLE)
                .register(
                        connection,
                        row ->
                                sorted(row.text(0))
                                        .forFraction(row.real(1))
                                        .wideQuantile(Math.abs(row.real(1))));
    }

    private SortedValues sorted(String buckets) {
        var values = read(buckets);
        return new SortedValues(values.total(), rank -> valueAt(values, rank));
    }

    private RankedValues read(String buckets) {
        var values = read.get(buckets);
        if (values == null) {
            values = new RankedValues(buckets);
            read.put(buckets, values);
            if (readBytes.addAndGet(buckets.length() + values.sizeBytes()) > READ_BYTES_MAX) {
                forgetRead();
            }
        }
        return values;
    }

    private void forgetRead() {
        readBytes.set(0);
        read.clear();
    }

    private double valueAt(RankedValues values, long rank) {
        double value = Double.NaN;
        for (long number : values.searches()) {
            value =
                    Objects.requireNonNull(searches.get(number), "no such search")
                            .valueAt(values, rank);
        }
        return value;
    }
}
