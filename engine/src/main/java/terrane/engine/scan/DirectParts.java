package terrane.engine.scan;

import terrane.core.scan.TimeRange;
import terrane.core.table.MergeMode;
import terrane.engine.aggregate.SourceSeparation;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.RegionEngine;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/// Reads files and memtables without merging them. Neighbouring parts often have the same ones,
/// which are read once.
final class DirectParts {
    private final Reader reader;

    /// By the source.
    private final Map<Object, TimeRange> open = new LinkedHashMap<>();

    interface Reader {
        /// @param source a [SourceFile], or the number of a memtable
        void read(Object source, TimeRange times) throws IOException;
    }

    DirectParts(Reader reader) {
        this.reader = reader;
    }

    /// Whether each row of a part counts as it is, by what is quickly known.
    static boolean hasNoVersions(
            Overlap.Group part, RegionEngine.RegionSources region, SourceSeparation separation)
            throws IOException {
        if (part.hasDeletes(region.memtables())) {
            return false;
        }
        if (region.schema().mergeMode() == MergeMode.APPEND || part.isUnique(region.memtables())) {
            return true;
        }
        var memtables = part.memtables().stream().sorted().map(region.memtables()::get).toList();
        return memtables.stream().allMatch(MemtableSnapshot::isUnique)
                && separation.holds(
                        part.files().stream().map(AggregateScanner::local).toList(), memtables);
    }

    void add(Overlap.Group part) throws IOException {
        for (var file : part.files()) {
            add(file, part.times());
        }
        for (var memtable : part.memtables()) {
            add(memtable, part.times());
        }
    }

    private void add(Object source, TimeRange times) throws IOException {
        var before = open.get(source);
        if (before != null && before.to() + 1 == times.from()) {
            open.put(source, new TimeRange(before.from(), times.to()));
            return;
        }
        if (before != null) {
            reader.read(source, before);
        }
        open.put(source, times);
    }

    void end() throws IOException {
        for (var entry : open.entrySet()) {
            reader.read(entry.getKey(), entry.getValue());
        }
    }
}
