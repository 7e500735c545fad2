package terrane.engine.manifest;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyWindow;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// One version of a region's manifest. It is complete: a datanode opens the region with one read.
///
/// @param version from 1
/// @param flushed all rows below this offset are in `files`; replay starts here
/// @param fenceEpoch the epoch in force at `flushed`, with which replay starts
/// @param keys the idempotency keys that the region remembers at `flushed`
/// @param skipped offsets of unreadable records that an operator decided to skip. Every replay
///   skips them. The list is never shortened, because it documents which records were lost
/// @param holds the versions that snapshots keep, with all files that these versions list
/// @param deletions cover the rows that were deleted below `flushed`, in order of their offsets;
///   kept from format level 8 on
public record Manifest(
        ClusterId cluster,
        RegionId region,
        long version,
        Writer writer,
        WalPartition wal,
        String walTopicId,
        TableSchema schema,
        WalOffset flushed,
        Epoch fenceEpoch,
        List<DataFile> files,
        IdempotencyWindow.Image keys,
        List<WalOffset> skipped,
        List<Hold> holds,
        Lineage lineage,
        List<Deletion> deletions) {
    /// Operators skip records one by one, so there are few. Each takes ten bytes.
    private static final int SKIPPED_MAX = 1_000;

    /// The region's leader reads every held version when it looks for unlisted files.
    private static final int HOLDS_MAX = 1_000;

    public Manifest {
        files = List.copyOf(files);
        skipped = List.copyOf(skipped);
        holds = List.copyOf(holds);
        deletions = List.copyOf(deletions);
    }

    /// Of a region that no repartition has made or ended.
    public Manifest(
            ClusterId cluster,
            RegionId region,
            long version,
            Writer writer,
            WalPartition wal,
            String walTopicId,
            TableSchema schema,
            WalOffset flushed,
            Epoch fenceEpoch,
            List<DataFile> files,
            IdempotencyWindow.Image keys,
            List<WalOffset> skipped,
            List<Hold> holds) {
        this(
                cluster,
                region,
                version,
                writer,
                wal,
                walTopicId,
                schema,
                flushed,
                fenceEpoch,
                files,
                keys,
                skipped,
                holds,
                Lineage.NONE,
                List.of());
    }

    public Manifest with(Lineage newLineage) {
        return with(newLineage, deletions);
    }

    public Manifest withDeletions(List<Deletion> newDeletions) {
        return with(lineage, newDeletions);
    }

    private Manifest with(Lineage newLineage, List<Deletion> newDeletions) {
        return new Manifest(
                cluster,
                region,
                version,
                writer,
                wal,
                walTopicId,
                schema,
                flushed,
                fenceEpoch,
                files,
                keys,
                skipped,
                holds,
                newLineage,
                newDeletions);
    }

    /// Whether this is the final content of a region that a repartition has replaced.
    public boolean isSealed() {
        return lineage.ending() == Lineage.Ending.SEALED;
    }

    /// The files that lie in the folders of other regions.
    public List<DataFile> inheritedFiles() {
        return files.stream().filter(file -> file.inheritance().isPresent()).toList();
    }

    /// The regions in whose folders the [#inheritedFiles] lie.
    public List<RegionId> inheritedFolders() {
        return files.stream()
                .flatMap(file -> file.inheritance().stream())
                .map(Inheritance::folder)
                .distinct()
                .toList();
    }

    /// The version after this one, with the same content.
    public Manifest next(Writer newWriter) {
        return at(version + 1, newWriter);
    }

    public Manifest at(long newVersion, Writer newWriter) {
        return new Manifest(
                cluster,
                region,
                newVersion,
                newWriter,
                wal,
                walTopicId,
                schema,
                flushed,
                fenceEpoch,
                files,
                keys,
                skipped,
                holds,
                lineage,
                deletions);
    }

    /// This version, with one more unreadable record that every replay skips.
    ///
    /// @throws TerraneException.Rejected if too many records are skipped already
    public Manifest withSkipped(WalOffset offset) {
        if (skipped.size() == SKIPPED_MAX && !skipped.contains(offset)) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the region skips %d unreadable records already, which is the most: region=%s",
                    SKIPPED_MAX,
                    region);
        }
        var newSkipped =
                Stream.concat(skipped.stream(), Stream.of(offset)).distinct().sorted().toList();
        return new Manifest(
                cluster,
                region,
                version,
                writer,
                wal,
                walTopicId,
                schema,
                flushed,
                fenceEpoch,
                files,
                keys,
                newSkipped,
                holds,
                lineage,
                deletions);
    }

    /// This version, with itself held for a snapshot. Its successor must have the result: then
    /// neither this version nor a file that it lists is deleted until the snapshot is released.
    ///
    /// @throws TerraneException.Rejected if the region has too many snapshots already
    public Manifest withHold(ProcedureId snapshot) {
        if (holds.size() >= HOLDS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the region has %d snapshots already, which is the most; drop one first:"
                            + " region=%s",
                    HOLDS_MAX,
                    region);
        }
        return withHolds(
                Stream.concat(holds.stream(), Stream.of(new Hold(snapshot, version))).toList());
    }

    /// This version without what it holds for a snapshot.
    public Manifest withoutHold(ProcedureId snapshot) {
        return withHolds(holds.stream().filter(hold -> !hold.snapshot().equals(snapshot)).toList());
    }

    private Manifest withHolds(List<Hold> newHolds) {
        return new Manifest(
                cluster,
                region,
                version,
                writer,
                wal,
                walTopicId,
                schema,
                flushed,
                fenceEpoch,
                files,
                keys,
                skipped,
                newHolds,
                lineage,
                deletions);
    }

    /// Whether downsampling has removed native histograms, which only format level 18 can store.
    public boolean lacksHistograms() {
        return files.stream().anyMatch(file -> file.thinning().lacksHistograms());
    }

    /// Whether a file has a [FileThinning], which only format level 4 can store.
    public boolean hasThinning() {
        return files.stream().anyMatch(file -> !file.thinning().equals(FileThinning.NONE));
    }

    /// The version that a snapshot keeps; empty if it keeps none.
    public OptionalLong heldVersion(ProcedureId snapshot) {
        return holds.stream()
                .filter(hold -> hold.snapshot().equals(snapshot))
                .mapToLong(Hold::version)
                .findFirst();
    }

    /// This version with other content, after a flush, a compaction or a schema change. Set its
    /// number and writer with [#next].
    public Manifest withContent(
            TableSchema newSchema,
            WalOffset newFlushed,
            Epoch newFenceEpoch,
            List<DataFile> newFiles,
            IdempotencyWindow.Image newKeys) {
        return new Manifest(
                cluster,
                region,
                version,
                writer,
                wal,
                walTopicId,
                newSchema,
                newFlushed,
                newFenceEpoch,
                newFiles,
                newKeys,
                skipped,
                holds,
                lineage,
                deletions);
    }

    /// A version that a snapshot keeps.
    public record Hold(ProcedureId snapshot, long version) {}

    /// Rows within these times were deleted at this offset or before it. Flushes and compactions
    /// remove such rows, so only this tells a flow which windows it must compute again.
    public record Deletion(WalOffset offset, TimeRange times) {}

    /// @param nonce random; by it a writer recognizes a version that it created itself
    public record Writer(Epoch epoch, Incarnation incarnation, long nonce) {}

    /// Where a file of a replaced region lies. Its column `__offset` has versions of that region,
    /// and means nothing here.
    ///
    /// @param parts among how many regions its series were divided
    public record Inheritance(RegionId folder, int parts) {}

    /// A sorted Parquet file. It has one version of each row, unless the table keeps duplicates.
    ///
    /// @param name the object's name under the region's folder
    /// @param minTime the smallest value of the time index
    /// @param firstOffset the log offset of the oldest row
    /// @param schemaVersion of the schema with which the file was written
    /// @param hasState whether the file has the column `__state`, because some of its rows are
    ///   deleted or were written after a delete
    public record DataFile(
            String name,
            long sizeBytes,
            long rowCount,
            long minTime,
            long maxTime,
            WalOffset firstOffset,
            WalOffset lastOffset,
            int schemaVersion,
            boolean hasState,
            FileThinning thinning,
            Optional<Inheritance> inheritance) {
        /// A file of the region's own that has not been thinned.
        public DataFile(
                String name,
                long sizeBytes,
                long rowCount,
                long minTime,
                long maxTime,
                WalOffset firstOffset,
                WalOffset lastOffset,
                int schemaVersion,
                boolean hasState) {
            this(
                    name,
                    sizeBytes,
                    rowCount,
                    minTime,
                    maxTime,
                    firstOffset,
                    lastOffset,
                    schemaVersion,
                    hasState,
                    FileThinning.NONE,
                    Optional.empty());
        }

        /// Whether it may have series of other regions too.
        public boolean isPartial() {
            return inheritance.isPresent() && inheritance.get().parts() > 1;
        }

        /// For statistics: about how many of its rows belong to the region.
        public long ownRowCount() {
            return rowCount / inheritance.map(Inheritance::parts).orElse(1);
        }

        /// As [#ownRowCount].
        public long ownSizeBytes() {
            return sizeBytes / inheritance.map(Inheritance::parts).orElse(1);
        }

        DataFile inherited(Inheritance from, WalOffset version) {
            return new DataFile(
                    name,
                    sizeBytes,
                    rowCount,
                    minTime,
                    maxTime,
                    version,
                    version,
                    schemaVersion,
                    hasState,
                    thinning,
                    Optional.of(from));
        }

        /// The same file under another name.
        public DataFile named(String newName) {
            return copy(newName, thinning);
        }

        /// The same file, with as much of a thinning as lies within its times.
        public DataFile with(FileThinning newThinning) {
            return copy(name, newThinning.within(times()));
        }

        private DataFile copy(String newName, FileThinning newThinning) {
            return new DataFile(
                    newName,
                    sizeBytes,
                    rowCount,
                    minTime,
                    maxTime,
                    firstOffset,
                    lastOffset,
                    schemaVersion,
                    hasState,
                    newThinning,
                    inheritance);
        }

        /// From the smallest to the greatest.
        public TimeRange times() {
            return new TimeRange(minTime, maxTime);
        }
    }
}
