package terrane.sim.history;

import terrane.core.table.MergeMode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Checks that what clients saw is allowed. The simulation and all end-to-end tests use this check.
///
/// It compares every read with every write, not only the last read. A row that was acknowledged
/// before a read began must be in the read, whichever client wrote it, because only leaders with a
/// lease answer reads. A write with an unknown outcome may land at any time after it began, also
/// long after its client gave up.
///
/// A delete is one more write of its keys: afterwards they are absent. A deleted row that comes
/// back is reported as a lost delete. A TRUNCATE is a delete of all keys.
public final class HistoryChecker {
    private final History history;
    private final Map<String, MergeMode> tables;
    private final WrittenRows written;
    private final List<Violation> violations = new ArrayList<>();

    /// What each session saw last; in append mode, every serial that it has seen.
    private final Map<Seen, NavigableSet<Long>> seen = new HashMap<>();

    private record Seen(int session, String table, String key) {}

    private HistoryChecker(History history, Map<String, MergeMode> tables) {
        this.history = history;
        this.tables = tables;
        this.written = new WrittenRows(history.writes());
    }

    /// @param tables the merge mode of every table in the history
    public static CheckResult check(History history, Map<String, MergeMode> tables) {
        return new HistoryChecker(history, tables).verdict();
    }

    private CheckResult verdict() {
        history.errorsNotAllowed()
                .forEach(error -> found(Violation.Kind.ERROR, "%s", error.toString()));
        var reads = history.reads();
        reads.forEach(this::check);
        written.tables().forEach(table -> checkCompleteness(table, reads));
        return new CheckResult(
                violations,
                rows(WriteOutcome.ACKNOWLEDGED),
                rows(WriteOutcome.UNKNOWN),
                reads.size());
    }

    private long rows(WriteOutcome outcome) {
        return history.writes().stream()
                .filter(write -> write.outcome() == outcome)
                .mapToLong(write -> write.rows().size())
                .sum();
    }

    /// Without a read of the whole table after all writes, lost rows could go unnoticed.
    private void checkCompleteness(String table, List<Read> reads) {
        var writes = history.writes().stream().filter(write -> isAbout(write, table)).toList();
        boolean whole =
                reads.stream()
                        .filter(read -> read.scope().table().equals(table))
                        .filter(read -> read.scope().isEverything())
                        .anyMatch(read ->
                                writes.stream()
                                        .allMatch(write -> write.span().isBefore(read.span())));
        if (!whole) {
            found(Violation.Kind.INCOMPLETE, "no client read all of %s at the end", table);
        }
    }

    private static boolean isAbout(Write write, String table) {
        return write.rows().stream().anyMatch(row -> row.table().equals(table));
    }

    private void check(Read read) {
        var table = read.scope().table();
        var mergeMode = tables.get(table);
        if (mergeMode == null) {
            throw new IllegalArgumentException("no merge mode is given for table " + table);
        }
        var byKey = new HashMap<String, Set<Long>>();
        for (var row : read.rows()) {
            var serials = byKey.computeIfAbsent(row.key(), _ -> new HashSet<>());
            boolean again = !serials.add(row.serial());
            if (again || (mergeMode != MergeMode.APPEND && serials.size() > 1)) {
                found(Violation.Kind.DOUBLED, "%s by %s", row, who(read));
            }
            checkOrigin(read, row);
        }
        for (var key : written.keys(table)) {
            if (read.scope().covers(key)) {
                var serials = byKey.getOrDefault(key, Set.of());
                switch (mergeMode) {
                    case APPEND -> checkAll(read, key, serials);
                    // Clients write every field, so that both modes show the same row.
                    case LAST_ROW, LAST_NON_NULL -> checkLast(read, key, serials);
                }
            }
        }
    }

    private void checkOrigin(Read read, Row row) {
        var write = written.write(row);
        if (write.isEmpty() || write.get().isDelete()) {
            found(Violation.Kind.INVENTED, "%s by %s", row, who(read));
        } else if (read.span().isBefore(write.get().span())) {
            found(Violation.Kind.INVENTED, "%s before it was written, by %s", row, who(read));
        } else if (write.get().outcome() == WriteOutcome.REFUSED) {
            found(Violation.Kind.REFUSED_YET_THERE, "%s by %s", row, who(read));
        }
    }

    private void checkAll(Read read, String key, Set<Long> serials) {
        var table = read.scope().table();
        long min = read.scope().serialMin();
        var deletes = written.deletes(table, key);
        written.of(table, key)
                .tailMap(min, true)
                .forEach((serial, write) -> {
                    if (serials.contains(serial)) {
                        checkNotDeleted(read, new Row(table, key, serial), write, deletes);
                    } else if (mustBeSeen(write, read) && !canBeDeleted(write, read, deletes)) {
                        missing(read, write, new Row(table, key, serial));
                    }
                });
        var before = seenBy(read, key);
        for (long serial : before.tailSet(min, true)) {
            var write = written.of(table, key).get(serial);
            if (!serials.contains(serial)
                    && (write == null || !canBeDeleted(write, read, deletes))) {
                found(
                        Violation.Kind.BACK_IN_TIME,
                        "%s was there before, by %s",
                        new Row(table, key, serial),
                        who(read));
            }
        }
        before.addAll(serials);
    }

    private void checkNotDeleted(Read read, Row row, Write write, List<Write> deletes) {
        deletes.stream()
                .filter(delete -> write.outcome() == WriteOutcome.ACKNOWLEDGED)
                .filter(delete -> write.span().isBefore(delete.span()))
                .filter(delete -> mustBeSeen(delete, read))
                .findFirst()
                .ifPresent(delete -> missing(read, delete, row));
    }

    /// Whether a read may miss a row because of a delete.
    private static boolean canBeDeleted(Write write, Read read, List<Write> deletes) {
        return write.isDelete()
                || deletes.stream()
                        .filter(delete -> delete.outcome() != WriteOutcome.REFUSED)
                        .filter(delete -> !read.span().isBefore(delete.span()))
                        .anyMatch(delete ->
                                delete.outcome() == WriteOutcome.UNKNOWN
                                        || !delete.span().isBefore(write.span()));
    }

    private static boolean mustBeSeen(Write write, Read read) {
        return write.outcome() == WriteOutcome.ACKNOWLEDGED && write.span().isBefore(read.span());
    }

    private void missing(Read read, Write write, Row row) {
        boolean own = write.session() == read.session();
        found(
                own ? Violation.Kind.OWN_WRITE_UNSEEN : Violation.Kind.LOST,
                "%s%s acknowledged to session=%d at=%d, not seen by %s",
                write.isDelete() ? "delete of " : "",
                row,
                write.session(),
                write.span().endedNanos(),
                who(read));
    }

    private void checkLast(Read read, String key, Set<Long> serials) {
        var table = read.scope().table();
        var before = seenBy(read, key);
        if (serials.isEmpty()) {
            checkAbsent(read, key, before);
            before.clear();
            return;
        }
        for (long serial : serials) {
            checkNotOverwritten(read, new Row(table, key, serial));
            checkNotOlder(read, new Row(table, key, serial), before);
        }
        before.clear();
        before.addAll(serials);
    }

    /// A row may be absent if it was never written, or after a delete that no later write has
    /// replaced.
    ///
    /// @param before what the session saw last
    private void checkAbsent(Read read, String key, Set<Long> before) {
        var table = read.scope().table();
        var writes = written.of(table, key);
        var last =
                writes.values().stream()
                        .filter(write -> !write.isDelete() && mustBeSeen(write, read))
                        .max(Comparator.comparingLong(write -> write.span().beganNanos()));
        var deletes =
                written.deletes(table, key).stream()
                        .filter(delete -> canBeLast(delete, read, last))
                        .toList();
        if (deletes.isEmpty()) {
            writes.forEach((serial, write) -> {
                if (mustBeSeen(write, read)) {
                    missing(read, write, new Row(table, key, serial));
                }
            });
        }
        for (long earlier : before) {
            var then = written.write(new Row(table, key, earlier));
            boolean isNewer =
                    deletes.stream()
                            .allMatch(delete ->
                                    delete.outcome() == WriteOutcome.ACKNOWLEDGED
                                            && then.isPresent()
                                            && delete.span().isBefore(then.get().span()));
            if (isNewer) {
                var gone = new Row(table, key, earlier);
                found(Violation.Kind.BACK_IN_TIME, "%s has disappeared, by %s", gone, who(read));
            }
        }
    }

    /// Whether a read can see the key as this delete left it.
    ///
    /// @param last of the writes that the read must see, the one that began last
    private static boolean canBeLast(Write delete, Read read, Optional<Write> last) {
        if (delete.outcome() == WriteOutcome.REFUSED || read.span().isBefore(delete.span())) {
            return false;
        }
        // One with an unknown outcome may land at any time.
        return delete.outcome() == WriteOutcome.UNKNOWN
                || last.filter(write -> delete.span().isBefore(write.span())).isEmpty();
    }

    /// A row must not be seen if an acknowledged write replaced it before the read began.
    private void checkNotOverwritten(Read read, Row row) {
        var write = written.write(row);
        if (write.isEmpty() || write.get().outcome() != WriteOutcome.ACKNOWLEDGED) {
            return;
        }
        written.of(row.table(), row.key())
                .forEach((serial, later) -> {
                    if (mustBeSeen(later, read) && write.get().span().isBefore(later.span())) {
                        missing(read, later, new Row(row.table(), row.key(), serial));
                    }
                });
    }

    private void checkNotOlder(Read read, Row row, Set<Long> before) {
        var now = written.write(row);
        for (long earlier : before) {
            var then = written.write(new Row(row.table(), row.key(), earlier));
            boolean older =
                    now.isPresent()
                            && then.isPresent()
                            && now.get().outcome() == WriteOutcome.ACKNOWLEDGED
                            && now.get().span().isBefore(then.get().span());
            if (older) {
                found(
                        Violation.Kind.BACK_IN_TIME,
                        "%s after serial=%d was seen, by %s",
                        row,
                        earlier,
                        who(read));
            }
        }
    }

    private NavigableSet<Long> seenBy(Read read, String key) {
        return seen.computeIfAbsent(
                new Seen(read.session(), read.scope().table(), key), _ -> new TreeSet<>());
    }

    private static String who(Read read) {
        return "session=%d at=%d..%d"
                .formatted(read.session(), read.span().beganNanos(), read.span().endedNanos());
    }

    private void found(Violation.Kind kind, String format, Object... arguments) {
        violations.add(new Violation(kind, format.formatted(arguments)));
    }
}
