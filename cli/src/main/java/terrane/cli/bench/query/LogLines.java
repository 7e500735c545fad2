package terrane.cli.bench.query;

import terrane.core.cardinality.SeriesHash;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/// Generated lines of services' logs, 200 a second and slightly out of order. A row's number
/// decides its line.
final class LogLines {
    /// One message of about 20,000 begins with each.
    static final List<String> RARE_WORDS =
            List.of("Deadlock", "Conflict", "Starvation", "Overflow", "Rollback");

    private static final int MILLIS_APART = 5;
    private static final int SERVICES = 10;
    private static final int PODS = 10;
    private static final int RARE_EVERY = 20_000;
    private static final int LINES_OF_TRACE = 8;
    private static final int LATE_MILLIS_MAX = 500;

    private static final List<String> THINGS =
            List.of("orders", "users", "carts", "invoices", "products", "sessions", "payments");

    private LogLines() {}

    /// Line protocol.
    static byte[] of(String table, int from, int to) {
        var text = new StringBuilder();
        for (int row = from; row < to; row++) {
            int status = number(row, 1, 50) == 0 ? 500 : 200;
            text.append(table).append(",service=service-").append(number(row, 2, SERVICES));
            text.append(",pod=pod-").append(number(row, 3, PODS));
            text.append(" level=\"").append(status == 200 ? "INFO" : "ERROR");
            text.append("\",trace_id=\"").append(traceId(row));
            text.append("\",status=").append(status);
            text.append("i,millis=").append(number(row, 4, 20_000) / 10.0);
            text.append(",message=\"").append(message(row, status)).append("\" ");
            text.append(millis(row) - number(row, 5, LATE_MILLIS_MAX)).append('\n');
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /// When a line is sent.
    static long millis(int row) {
        return TableBench.FIRST_MILLIS + (long) MILLIS_APART * row;
    }

    static String traceId(int row) {
        int trace = row / LINES_OF_TRACE;
        return hex(trace, 6) + hex(trace, 7);
    }

    /// Ends the message, unless that has a rare word.
    static String requestId(int row) {
        return hex(row, 11);
    }

    private static String message(int row, int status) {
        String thing = THINGS.get(number(row, 8, THINGS.size()));
        int id = number(row, 9, 1_000_000);
        int millis = number(row, 10, 900);
        String request = requestId(row);
        int rare = number(row, 12, RARE_EVERY);
        if (rare < RARE_WORDS.size()) {
            return RARE_WORDS.get(rare) + " while waiting for a lock on " + thing + ", row " + id;
        }
        return switch (number(row, 13, 4)) {
            case 0 ->
                    """
                    10.0.%d.%d GET /api/v2/%s/%d?expand=items HTTP/1.1 %d %d Mozilla/5.0 (X11; \
                    Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) request_id=%s\
                    """
                            .formatted(id % 251, id % 241, thing, id, status, millis, request);
            case 1 ->
                    """
                    query took %d ms: SELECT id, owner, state, updated_at FROM %s WHERE owner = %d \
                    AND state <> 'deleted' ORDER BY updated_at DESC request_id=%s\
                    """
                            .formatted(millis, thing, id, request);
            case 2 ->
                    """
                    cache miss for key %s:%d:summary, loading it from the primary database in \
                    zone eu-central-1 after %d ms, entries=%d request_id=%s\
                    """
                            .formatted(thing, id, millis, id % 9_973, request);
            default ->
                    """
                    published event %s.updated to topic events-%s partition=%d offset=%d \
                    acks=all retries=0 latency_ms=%d producer=outbox-relay request_id=%s\
                    """
                            .formatted(thing, thing, id % 12, row, millis, request);
        };
    }

    private static String hex(int row, int salt) {
        return HexFormat.of().toHexDigits(SeriesHash.of(salt, row));
    }

    private static int number(int row, int salt, int bound) {
        return Math.floorMod(SeriesHash.of(salt, row), bound);
    }
}
