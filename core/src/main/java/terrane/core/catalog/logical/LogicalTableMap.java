package terrane.core.catalog.logical;

import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.logical.LogicalEntry.Group;
import terrane.core.table.TableName;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Logical tables in order of their names, in about 90 bytes each and the name.
///
/// Not thread-safe. A stream has the tables as they were when it was made, and may be read by any
/// thread while the map changes. Making one for a million tables takes some microseconds.
public final class LogicalTableMap {
    /// A change copies a block, and a stream copies the list of blocks.
    private static final int BLOCK_ENTRIES_MAX = 256;

    /// Neighbouring entries, at least one. Never changes.
    ///
    /// @param changedAt no entry has changed later
    private record Block(LogicalEntry[] entries, long changedAt) {}

    private static final class SharedGroup {
        final Group group;
        int entryCount;

        SharedGroup(Group group) {
            this.group = group;
        }
    }

    private final List<Block> blocks = new ArrayList<>();
    private final Map<Group, SharedGroup> groups = new LinkedHashMap<>();
    private long sizeBytes;

    private long revision;

    /// Stays the same while tables are only added.
    public long revision() {
        return revision;
    }

    /// About what the tables take in memory. Equal tables give equal numbers.
    public long sizeBytes() {
        return sizeBytes;
    }

    /// By how much [#sizeBytes] grows at most if some tables take the place of others.
    public long growthBytes(List<LogicalTable> removed, List<LogicalTable> added) {
        var newGroups = new HashSet<Group>();
        long bytes = 0;
        for (var table : added) {
            var entry = LogicalEntry.of(table, 0);
            boolean isNew = !groups.containsKey(entry.group()) && newGroups.add(entry.group());
            bytes += entry.sizeBytes() + (isNew ? entry.group().sizeBytes() : 0);
        }
        return bytes
                - removed.stream().mapToLong(table -> LogicalEntry.of(table, 0).sizeBytes()).sum();
    }

    public Optional<LogicalTable> get(TableName name) {
        if (blocks.isEmpty()) {
            return Optional.empty();
        }
        var entries = blocks.get(blockOf(name)).entries;
        int place = search(entries, name);
        return place < 0 ? Optional.empty() : Optional.of(entries[place].toTable());
    }

    /// The first table whose group meets a condition. Quick if there is none.
    public Optional<LogicalTable> firstOf(Predicate<Group> condition) {
        return groups.keySet().stream().noneMatch(condition)
                ? Optional.empty()
                : entries()
                        .filter(entry -> condition.test(entry.group()))
                        .findFirst()
                        .map(LogicalEntry::toTable);
    }

    public Stream<LogicalEntry> entries() {
        return changedSince(-1, Optional.empty());
    }

    /// Those of a database whose names begin with one of some texts, in order.
    ///
    /// @param prefixes sorted; none begins with another
    public Stream<LogicalEntry> startingWith(String schema, List<String> prefixes) {
        var found = new ArrayList<Stream<LogicalEntry>>();
        for (var prefix : blocks.isEmpty() ? List.<String>of() : prefixes) {
            Predicate<LogicalEntry> isWanted =
                    entry ->
                            entry.group().schema().equals(schema)
                                    && entry.table().startsWith(prefix);
            int number = blockOf(TableName.of(schema, prefix));
            do {
                found.add(Arrays.stream(blocks.get(number++).entries).filter(isWanted));
            } while (number < blocks.size() && isWanted.test(blocks.get(number).entries[0]));
        }
        return found.stream().flatMap(entries -> entries);
    }

    /// Passes over the blocks without such entries.
    ///
    /// @param after only later names count
    public Stream<LogicalEntry> changedSince(long version, Optional<TableName> after) {
        int first = blocks.isEmpty() ? 0 : after.map(this::blockOf).orElse(0);
        return List.copyOf(blocks.subList(first, blocks.size())).stream()
                .filter(block -> block.changedAt > version)
                .flatMap(block -> Arrays.stream(block.entries))
                .filter(entry ->
                        entry.changedAt() > version
                                && (after.isEmpty() || entry.compareTo(after.get()) > 0));
    }

    /// Equals what an earlier call returned only if the map has not changed since.
    public Object state() {
        return List.copyOf(blocks);
    }

    /// Adds a table, or replaces the one of its name.
    public void put(LogicalEntry given) {
        var entry = shared(given);
        if (blocks.isEmpty()) {
            blocks.add(new Block(new LogicalEntry[] {entry}, entry.changedAt()));
            return;
        }
        var name = entry.name();
        int number = blockOf(name);
        var before = blocks.get(number).entries;
        int found = search(before, name);
        int place = found < 0 ? -found - 1 : found;
        var entries = Arrays.copyOf(before, before.length + (found < 0 ? 1 : 0));
        if (found < 0) {
            System.arraycopy(before, place, entries, place + 1, before.length - place);
        } else {
            release(before[place]);
        }
        entries[place] = entry;
        long changedAt = Math.max(blocks.get(number).changedAt, entry.changedAt());
        if (entries.length > BLOCK_ENTRIES_MAX) {
            int half = entries.length / 2;
            blocks.add(
                    number + 1,
                    new Block(Arrays.copyOfRange(entries, half, entries.length), changedAt));
            entries = Arrays.copyOf(entries, half);
        }
        blocks.set(number, new Block(entries, changedAt));
    }

    /// Does nothing if there is no such table.
    public void remove(TableName name) {
        int number = blockOf(name);
        int place = blocks.isEmpty() ? -1 : search(blocks.get(number).entries, name);
        if (place < 0) {
            return;
        }
        var block = blocks.get(number);
        release(block.entries[place]);
        var entries = Arrays.copyOf(block.entries, block.entries.length - 1);
        System.arraycopy(block.entries, place + 1, entries, place, entries.length - place);
        if (entries.length == 0) {
            blocks.remove(number);
        } else {
            blocks.set(number, new Block(entries, block.changedAt));
        }
    }

    public void clear() {
        revision++;
        blocks.clear();
        groups.clear();
        sizeBytes = 0;
    }

    /// Counts an entry, and returns it with the one object that this map has for its group.
    private LogicalEntry shared(LogicalEntry entry) {
        var known = groups.computeIfAbsent(entry.group(), SharedGroup::new);
        sizeBytes += entry.sizeBytes() + (known.entryCount++ == 0 ? known.group.sizeBytes() : 0);
        return new LogicalEntry(
                known.group, entry.table(), entry.idPrefix(), entry.otherId(), entry.changedAt());
    }

    private void release(LogicalEntry entry) {
        revision++;
        sizeBytes -= entry.sizeBytes();
        var left =
                groups.computeIfPresent(
                        entry.group(), (_, known) -> --known.entryCount == 0 ? null : known);
        sizeBytes -= left == null ? entry.group().sizeBytes() : 0;
    }

    /// The last block that does not begin behind the name, or else the first.
    private int blockOf(TableName name) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (blocks.get(middle).entries[0].compareTo(name) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// As `Arrays.binarySearch`.
    private static int search(LogicalEntry[] entries, TableName name) {
        int low = 0;
        int high = entries.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = entries[middle].compareTo(name);
            if (order == 0) {
                return middle;
            }
            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle - 1;
        }
        return -low - 1;
    }
}
