package terrane.engine.region;

import org.jspecify.annotations.Nullable;

import terrane.core.RegionId;
import terrane.core.repartition.Ancestry;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.InheritedKeys;
import terrane.engine.manifest.InheritedFiles;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.MemtableSnapshot;

import java.util.List;
import java.util.stream.IntStream;

/// What the ended parents of a region had in memory on this datanode. The child serves with it
/// until its manifest has their files. Thread-safe.
public final class ParentMemory {
    private final Ancestry ancestry;
    private final List<Parent> parents;

    /// Those of them whose rows the child has.
    private final List<Parent> withRows;

    /// Made for the first scan, so that no write waits for it.
    private @Nullable List<Manifest.DataFile> files;

    /// @param keys its own, which do not change any more
    /// @param older those that it has inherited itself
    public record Parent(RegionData.View view, IdempotencyWindow keys, InheritedKeys older) {}

    /// @param parents in the order of the ancestry
    public ParentMemory(Ancestry ancestry, RegionId child, List<Parent> parents) {
        this.ancestry = ancestry;
        this.parents = List.copyOf(parents);
        this.withRows = ancestry.heirs().contains(child) ? this.parents : List.of();
    }

    InheritedKeys keys() {
        return keys(
                ancestry,
                parents.stream().map(Parent::keys).toList(),
                parents.stream().map(Parent::older).toList());
    }

    /// The keys that a child inherits.
    ///
    /// @param own of each parent, as are those that it has inherited itself
    public static InheritedKeys keys(
            Ancestry ancestry, List<IdempotencyWindow> own, List<InheritedKeys> older) {
        return InheritedKeys.of(
                IntStream.range(0, own.size())
                        .mapToObj(i ->
                                new InheritedKeys.Window(ancestry.parents().get(i), own.get(i)))
                        .toList(),
                older);
    }

    synchronized List<Manifest.DataFile> files() {
        if (files == null) {
            files =
                    InheritedFiles.of(
                            ancestry,
                            withRows.stream().map(parent -> parent.view().files()).toList());
        }
        return files;
    }

    List<MemtableSnapshot> memtables() {
        return withRows.stream().flatMap(parent -> parent.view().memtables().stream()).toList();
    }

    /// Whether the final manifests of the parents have the same writes.
    boolean matches(List<Manifest> sealed) {
        return IntStream.range(0, parents.size())
                .allMatch(i -> parents.get(i).keys().image().equals(sealed.get(i).keys()));
    }
}
