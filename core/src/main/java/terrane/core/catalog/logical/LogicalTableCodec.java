package terrane.core.catalog.logical;

import terrane.core.TableId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.logical.LogicalEntry.Group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;

/// Encodes logical tables in about 20 bytes each, as `docs/formats/logical-tables.md` describes.
/// Only format level 4 has this form.
public final class LogicalTableCodec {
    private static final int END = 0;

    private LogicalTableCodec() {}

    /// Writes all entries.
    public static void write(ByteWriter out, Iterator<LogicalEntry> entries) {
        var _ = write(out, entries, Integer.MAX_VALUE);
    }

    /// Writes entries until `out` has a certain size, but at least one if there is any.
    ///
    /// @return the last one that it wrote, if others are left
    static Optional<LogicalEntry> write(
            ByteWriter out, Iterator<LogicalEntry> entries, int enoughBytes) {
        var numbers = new HashMap<Group, Integer>();
        LogicalEntry last = null;
        int number = END;
        while (entries.hasNext() && (last == null || out.size() < enoughBytes)) {
            var entry = entries.next();
            int known = numbers.size();
            if (last == null || !last.group().equals(entry.group())) {
                number = numbers.computeIfAbsent(entry.group(), _ -> known + 1);
            }
            out.varint(number);
            if (number > known) {
                group(out, entry.group());
            }
            entry(out, entry, last == null ? "" : last.table());
            last = entry;
        }
        out.varint(END);
        return entries.hasNext() ? Optional.ofNullable(last) : Optional.empty();
    }

    private static void group(ByteWriter out, Group group) {
        out.string(group.catalog()).string(group.schema()).i32(group.physical().value());
        out.list(group.labels(), ByteWriter::string);
    }

    private static void entry(ByteWriter out, LogicalEntry entry, String previous) {
        var table = entry.table();
        int shared = 0;
        while (shared < Math.min(table.length(), previous.length())
                && table.charAt(shared) == previous.charAt(shared)
                && table.charAt(shared) < 0x80) {
            shared++;
        }
        out.varint(shared).string(table.substring(shared));
        var otherId = entry.otherId();
        if (otherId == null) {
            out.bool(false).i32(entry.idPrefix());
        } else {
            out.bool(true).string(otherId);
        }
        out.varint(entry.changedAt());
    }

    /// @throws terrane.core.TerraneException.Corrupt if the bytes are something else
    public static void read(ByteReader in, Consumer<LogicalEntry> to) {
        var groups = new ArrayList<Group>();
        var table = "";
        for (int number = in.varint32(); number != END; number = in.varint32()) {
            if (number == groups.size() + 1) {
                groups.add(group(in));
            }
            int shared = in.varint32();
            if (number > groups.size() || shared > table.length()) {
                throw in.corrupt("logical table of group=%d shared=%d".formatted(number, shared));
            }
            table = table.substring(0, shared) + in.string();
            var otherId = in.bool() ? in.string() : null;
            int prefix = otherId == null ? in.i32() : 0;
            to.accept(
                    new LogicalEntry(groups.get(number - 1), table, prefix, otherId, in.varint()));
        }
    }

    private static Group group(ByteReader in) {
        return new Group(
                in.string(), in.string(), new TableId(in.i32()), in.list(ByteReader::string));
    }
}
