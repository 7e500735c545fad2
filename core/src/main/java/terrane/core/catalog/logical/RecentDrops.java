package terrane.core.catalog.logical;

import terrane.core.table.TableName;

import java.util.ArrayDeque;
import java.util.List;

/// The names of the logical tables that were dropped last, so that a frontend need not fetch all
/// others again. Each metasrv keeps its own, in memory only. Not thread-safe.
public final class RecentDrops {
    /// All fit into one message. With usual names these are the drops of five large changes.
    private static final int CHARS_MAX = 512 << 10;

    private record Drop(TableName name, long version) {
        int chars() {
            return name.catalog().length() + name.schema().length() + name.table().length();
        }
    }

    private final ArrayDeque<Drop> drops = new ArrayDeque<>();
    private long chars;
    private long floor;

    /// @param version not below that of an earlier call
    public void add(TableName name, long version) {
        drops.add(new Drop(name, version));
        chars += drops.getLast().chars();
        while (chars > CHARS_MAX) {
            var oldest = drops.remove();
            chars -= oldest.chars();
            floor = oldest.version;
        }
    }

    /// Says that there may have been other drops up to this version.
    public void beginAfter(long version) {
        floor = version;
    }

    public boolean hasAllSince(long version) {
        return version >= floor;
    }

    public List<TableName> since(long version) {
        return drops.reversed().stream()
                .takeWhile(drop -> drop.version > version)
                .map(Drop::name)
                .toList();
    }
}
