package terrane.frontend.write.refused;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import terrane.core.Address;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.wire.message.RefusedRowsReport;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Counts the rows that senders have sent and this frontend has refused, and keeps the latest for
/// `information_schema.refused_rows`. Rows of one protocol, table and reason share an entry, so
/// that a sender who repeats a mistake does not push out the mistakes of others.
///
/// Thread-safe. No method waits for I/O or throws.
public final class RefusedRows {
    /// The values of the metric's only label.
    public enum Protocol {
        INFLUXDB,
        PROMETHEUS,
        OTLP_METRICS,
        OTLP_LOGS,
        OTLP_TRACES,
        LOKI,
        ELASTICSEARCH,
        INGEST,
        GRPC;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// With the longest texts 3 MB.
    static final int ENTRIES_MAX = 1_000;

    /// In one [#RATE_INTERVAL]. Further rows are only counted, so an entry stays for 10 s at least.
    public static final int NEW_ENTRIES_MAX = 100;

    /// Of a reason, and of the excerpt of a row. Callers need to make no more of it than this.
    public static final int TEXT_CHARS_MAX = 500;

    private static final int NAME_CHARS_MAX = 255;
    private static final Duration RATE_INTERVAL = Duration.ofSeconds(1);

    private record Key(Protocol protocol, TableName table, String reason) {}

    private record Entry(
            long version,
            Instant at,
            String excerpt,
            long count,
            String client,
            Optional<String> user) {}

    private final Map<Protocol, Counter> counters = new EnumMap<>(Protocol.class);
    private final Clock clock;

    // Guarded by `latest`, whose first entry has been unchanged the longest.
    private final LinkedHashMap<Key, Entry> latest = new LinkedHashMap<>();
    private long intervalEndNanos;
    private int newEntries;
    private long version;

    public RefusedRows(MeterRegistry registry, Clock clock) {
        this.clock = clock;
        this.intervalEndNanos = clock.nanos();
        for (var protocol : Protocol.values()) {
            counters.put(
                    protocol,
                    registry.counter(
                            "terrane_frontend_rows_refused", "protocol", protocol.label()));
        }
    }

    /// Notes rows that were refused for good; not those that the sender is told to send again.
    ///
    /// @param table decides who sees the entry. If the row names none, the name is empty, and the
    ///   readers of the whole database see it
    /// @param reason best without the row's number, so that equal mistakes share an entry
    /// @param row the beginning of one of the rows as text; may be empty
    public void add(
            Protocol protocol,
            Session.Client client,
            TableName table,
            String reason,
            String row,
            long count) {
        if (count <= 0) {
            return;
        }
        Objects.requireNonNull(counters.get(protocol)).increment((double) count);
        var name =
                TableName.of(
                        excerpt(table.schema(), NAME_CHARS_MAX),
                        excerpt(table.table(), NAME_CHARS_MAX));
        var key = new Key(protocol, name, excerpt(reason, TEXT_CHARS_MAX));
        var text = excerpt(row, TEXT_CHARS_MAX);
        synchronized (latest) {
            var known = latest.remove(key);
            if (known == null && !admit()) {
                return;
            }
            long total = count + (known == null ? 0 : known.count());
            var user = client.login().name();
            latest.put(
                    key, new Entry(++version, clock.now(), text, total, client.connection(), user));
            if (latest.size() > ENTRIES_MAX) {
                latest.pollFirstEntry();
            }
        }
    }

    private boolean admit() {
        if (clock.passed(intervalEndNanos)) {
            intervalEndNanos = clock.nanosAfter(RATE_INTERVAL);
            newEntries = 0;
        }
        return newEntries++ < NEW_ENTRIES_MAX;
    }

    /// Cuts a text, and replaces what no result can hold: null characters and halves of pairs.
    private static String excerpt(String text, int charsMax) {
        var kept = new StringBuilder();
        text.substring(0, Math.min(text.length(), charsMax))
                .codePoints()
                .map(c -> c == 0 || Character.getType(c) == Character.SURROGATE ? 0xFFFD : c)
                .forEach(kept::appendCodePoint);
        return text.length() > charsMax ? kept + "…" : kept.toString();
    }

    /// Some entries of this frontend, the oldest first.
    ///
    /// @param version of the last of them
    record Changes(List<RefusedRowsReport> entries, long version) {}

    /// @param seen a version of earlier changes; 0 for all entries
    Changes since(long seen, Address self) {
        synchronized (latest) {
            var entries =
                    latest.entrySet().stream()
                            .filter(each -> each.getValue().version > seen)
                            .map(each -> report(each.getKey(), each.getValue(), self))
                            .toList();
            return new Changes(entries, version);
        }
    }

    private static RefusedRowsReport report(Key key, Entry entry, Address self) {
        return new RefusedRowsReport(
                entry.at,
                key.protocol.label(),
                key.table,
                key.reason,
                entry.excerpt,
                entry.count,
                entry.client,
                entry.user,
                self);
    }
}
