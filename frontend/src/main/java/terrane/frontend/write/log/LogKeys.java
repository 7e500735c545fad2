package terrane.frontend.write.log;

import terrane.core.bytes.ByteWriter;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.IdempotencyKeyFactory.RequestKeys;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Derives the idempotency keys of one request's batches. A key is a hash of the names of exactly
/// the rows in its batch, so a region that knows the key has all of them. A row's name is the first
/// of these:
///
/// 1. the sender's `Idempotency-Key`, the row's position and its values;
/// 2. in a table in append mode, the row's own id and its values. In another table the same row may
///    come again to replace a later one, and a repetition does no harm;
/// 3. the id of the request and the row's position. Only [FailedRequests] gives an id twice.
final class LogKeys {
    private final List<LogRow> rows;
    private final Instant arrival;
    private final Optional<String> senderKey;
    private final Map<LogRow, Integer> positions = new HashMap<>();
    private final Map<LogRow, Fingerprint> fingerprints = new HashMap<>();
    private final Set<Fingerprint> seen = new HashSet<>();
    private final String sender;
    private final FailedRequests failed;
    private final Fingerprint id;
    private final boolean isRepetition;

    /// @param rows all of the request
    /// @param sender names the user and the database
    /// @param fresh no other request has them
    LogKeys(
            List<LogRow> rows,
            Instant arrival,
            Optional<String> senderKey,
            String sender,
            FailedRequests failed,
            RequestKeys fresh) {
        this.rows = rows;
        this.arrival = arrival;
        this.senderKey = senderKey;
        this.sender = sender;
        this.failed = failed;
        rows.forEach(row -> positions.put(row, positions.size()));
        var earlier = failed.take(rows.size(), this::ofAllRows);
        isRepetition = earlier.isPresent();
        id =
                earlier.orElseGet(() ->
                        Fingerprint.of(
                                new ByteWriter()
                                        .i64(fresh.writer().high())
                                        .i64(fresh.writer().low())
                                        .i64(fresh.sequence())));
    }

    /// Whether the sender has a key of its own, under which it repeats the whole request.
    boolean areOfSender() {
        return senderKey.isPresent();
    }

    private Fingerprint fingerprint(LogRow row) {
        return fingerprints.computeIfAbsent(row, _ -> Fingerprint.of(row, arrival));
    }

    private Fingerprint ofAllRows() {
        var bytes = new ByteWriter().string(sender);
        rows.forEach(row -> fingerprint(row).write(bytes));
        return Fingerprint.of(bytes);
    }

    /// Whether an earlier row of the request is the same as this one. Call it once for each row.
    boolean isDouble(LogRow row) {
        return row.identity().filter(LogRow.Identity::isUnique).isPresent()
                && !seen.add(fingerprint(row));
    }

    RequestKeys of(List<LogRow> batch, boolean isAppend) {
        var bytes = new ByteWriter();
        if (senderKey.isPresent()) {
            bytes.u8(1).string(senderKey.get());
            batch.forEach(row -> fingerprint(row).write(bytes.i32(position(row))));
        } else if (isAppend && batch.stream().allMatch(row -> row.identity().isPresent())) {
            bytes.u8(2);
            batch.forEach(row -> fingerprint(row).write(bytes));
        } else {
            id.write(bytes.u8(3));
            batch.forEach(row -> bytes.i32(position(row)));
        }
        return IdempotencyKeyFactory.ofContent(Fingerprint.of(bytes).high());
    }

    private int position(LogRow row) {
        return Objects.requireNonNull(positions.get(row));
    }

    /// Notes that the sender is told to repeat the request.
    ///
    /// @param mayHaveWritten whether this attempt may have written a row
    void expectRepetition(boolean mayHaveWritten) {
        if (senderKey.isEmpty() && (mayHaveWritten || isRepetition)) {
            failed.add(rows.size(), ofAllRows(), id);
        }
    }
}
