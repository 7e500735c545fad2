package terrane.engine.region;

import terrane.core.repartition.CutChooser;
import terrane.core.rows.RowWriter;
import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowRequest;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.duckdb.DuckSession;
import terrane.engine.compaction.RowSieve;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.scan.ScanPart;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;

/// Writes a region's rows to files and scans them. [ParquetRegionEngine] is the implementation for
/// production.
public interface RegionEngine extends AutoCloseable {
    /// Writes the rows of a memtable into files, one for each time window. Blocks until they are on
    /// disk, synced.
    ///
    /// @param snapshot has one row at least
    /// @param schema the region's, now: the files have all its columns
    /// @param older the times of the region's files
    /// @param target where the first file goes; the names of others begin alike. None must exist,
    ///   and nothing is left of them when this fails
    /// @return empty, without a file, if the rows only delete what no file has
    /// @throws terrane.core.TerraneException.Unavailable if the disk or the memory does not suffice
    List<FlushedFile> write(
            MemtableSnapshot snapshot, TableSchema schema, List<TimeRange> older, Path target)
            throws InterruptedException;

    /// The processor time that [#write] has taken so far.
    long flushCpuNanos();

    /// Merges files into one, in the background: other work comes first. Blocks until it is on
    /// disk, synced.
    ///
    /// @param files from the oldest to the newest, as a
    ///   [terrane.engine.compaction.CompactionPicker] chose them
    /// @param older the times of the region's older files
    /// @param schema the region's, now: the file has all its columns
    /// @param target must not exist. Nothing is left of it when this fails
    /// @throws terrane.core.TerraneException.Unavailable if the disk does not take the file
    /// @throws terrane.core.TerraneException.Corrupt if a file cannot be read
    Merged merge(List<SourceFile> files, List<TimeRange> older, TableSchema schema, Path target)
            throws InterruptedException;

    /// As [#merge], for any number of files, and keeps only the rows of the result that a sieve
    /// chooses.
    ///
    /// @return empty, without a file, if there is one file and it would stay as it is
    Optional<Merged> sift(
            List<SourceFile> files,
            List<TimeRange> older,
            RowSieve sieve,
            TableSchema schema,
            Path target)
            throws InterruptedException;

    /// @param file empty if all rows were deleted
    /// @param cpuNanos the processor time that the merge took
    record Merged(Optional<FlushedFile> file, long cpuNanos) {}

    /// Prepares a scan; nothing is read before the first [Rows#next].
    ///
    /// @param schema the region's, now; columns that a file does not have yet are null
    /// @param files those of the manifest that the memtables continue
    /// @throws terrane.core.TerraneException.Rejected if the spec names columns that are not there
    ///   or compares one with a constant of another kind
    /// @throws terrane.core.TerraneException.Unavailable if there are too many scans
    Rows scan(
            ScanRequest spec,
            TableSchema schema,
            List<SourceFile> files,
            List<MemtableSnapshot> memtables);

    /// Prepares a statement over the rows of some regions.
    ///
    /// @param sql reads the relations by their names in `temp.main`, and nothing else: the caller
    ///   has checked it
    /// @param isReadOnce whether it reads each relation at most once
    /// @throws terrane.core.TerraneException as [#scan]; [Rows#next] throws `Rejected` if DuckDB
    ///   refuses the statement
    Rows query(String sql, List<Relation> relations, boolean isReadOnce, Preparation preparation);

    default Rows query(String sql, List<Relation> relations, boolean isReadOnce) {
        return query(sql, relations, isReadOnce, Preparation.NONE);
    }

    /// Computes parts of a statement beforehand, once its relations exist.
    interface Preparation {
        Preparation NONE = (_, sql) -> sql;

        /// @return what to run instead
        String apply(DuckSession session, String sql) throws InterruptedException;
    }

    /// Prepares a scan without DuckDB; nothing is read before the first [Rows#next].
    ///
    /// @return rows whose parts name their columns; without rows there is one part
    /// @throws terrane.core.TerraneException as [#scan]; [Rows#next] throws `Rejected` with code
    ///   UNSUPPORTED before its first part if there are too many groups: then [#query] must answer
    Rows rows(RowRequest request, RegionSources region);

    /// Prepares a scan that writes rows as text, on several threads if they need no order; nothing
    /// is read before the first [TextRows#next].
    ///
    /// @param writer makes a writer for the columns of the result; any thread may call it
    /// @throws terrane.core.TerraneException as [#scan]
    TextRows text(
            RowRequest request, RegionSources region, Function<List<Column>, RowWriter> writer);

    /// Computes aggregates of a region's rows. Blocks until they are there.
    ///
    /// @return the groups in parts of about a megabyte
    /// @throws terrane.core.TerraneException.Rejected with code UNSUPPORTED if there are too many
    ///   groups or a sum does not fit into 64 bits: then [#query] must answer
    List<AggregateGroups> aggregate(AggregateRequest request, RegionSources region)
            throws InterruptedException;

    /// The result of a piece, which is computed on all processors while it is asked for.
    interface PieceParts {
        /// Filtered rows and many groups by labels or with large states come in several rounds, the
        /// others at once.
        ///
        /// @return none at the end. A part without rows has the hashes of the partitions of windows
        /// @throws terrane.core.TerraneException.Rejected with code UNSUPPORTED if they would be
        ///   too large, or a value is undefined or overflows. DuckDB must run the statement then
        List<ScanPart> next() throws InterruptedException;
    }

    /// @param region must stay open until the last round
    PieceParts piece(PieceRequest request, RegionSources region);

    /// All parts of a small [#piece].
    default List<ScanPart> compute(PieceRequest request, RegionSources region)
            throws InterruptedException {
        var piece = piece(request, region);
        var all = new ArrayList<ScanPart>();
        for (var parts = piece.next(); !parts.isEmpty(); parts = piece.next()) {
            all.addAll(parts);
        }
        return all;
    }

    /// Passes rows on as samples, on other threads, which an interrupt reaches. Blocks until all
    /// are read.
    ///
    /// @param request its columns are tags and one numeric field; without a field the sink gets
    ///   only series
    /// @param sinks is called for each thread, which reads other series than the rest
    void samples(ScanRequest request, RegionSources region, Supplier<SampleSink> sinks)
            throws InterruptedException;

    /// Reads where the columns and series of a file are, which queries then find in memory. Blocks
    /// for some milliseconds.
    ///
    /// @throws terrane.core.TerraneException.Corrupt if the file cannot be read
    void prepare(SourceFile file, TableSchema schema) throws InterruptedException;

    /// Decodes the numbers of a file that queries will probably read, as far as the cache of pages
    /// has free room. It replaces nothing there.
    void preload(SourceFile file, TableSchema schema) throws InterruptedException;

    /// Parses a SELECT without running it.
    ///
    /// @return DuckDB's syntax tree as JSON; for another statement or a mistake, an error as JSON
    String parse(String sql) throws InterruptedException;

    /// Reads the series of a file, and how many rows each has.
    ///
    /// @throws terrane.core.TerraneException.Corrupt if the file cannot be read
    CutChooser.Source series(SourceFile file, TableSchema schema) throws InterruptedException;

    /// The rows of a table that a statement reads.
    ///
    /// @param specs one for each region, all with the same columns
    record Relation(String name, List<ScanRequest> specs, List<RegionSources> regions) {
        public Relation(String name, ScanRequest spec, List<RegionSources> regions) {
            this(name, Collections.nCopies(regions.size(), spec), regions);
        }
    }

    /// What a region consists of, as [#scan] takes it.
    ///
    /// @param rowsRead [#rows] and [#aggregate] add how many rows they have read
    /// @param identity is equal for all sources of one region, whose queries learn from each other
    record RegionSources(
            TableSchema schema,
            List<SourceFile> files,
            List<MemtableSnapshot> memtables,
            LongAdder rowsRead,
            Object identity) {
        public RegionSources(
                TableSchema schema, List<SourceFile> files, List<MemtableSnapshot> memtables) {
            this(schema, files, memtables, new LongAdder(), new Object());
        }
    }

    @Override
    void close();

    /// Some text of rows.
    ///
    /// @param text valid until the next call
    record TextPart(long rowCount, ByteBuffer text) {}

    /// The text of a scan, for one thread.
    interface TextRows extends AutoCloseable {
        /// Empty at the end.
        ///
        /// @throws terrane.core.TerraneException.Corrupt if a file cannot be read
        Optional<TextPart> next() throws InterruptedException;

        /// Ends the scan wherever it stands. Returns when no thread reads for it any more.
        @Override
        void close();
    }

    /// The rows of a scan, a part at a time, in no order, for one thread.
    interface Rows extends AutoCloseable {
        /// Empty at the end.
        ///
        /// @throws terrane.core.TerraneException.Unavailable if it was cancelled, took too long, or
        ///   there is not enough memory
        /// @throws terrane.core.TerraneException.Corrupt if a file cannot be read
        Optional<ScanPart> next() throws InterruptedException;

        /// Ends the scan wherever it stands; any thread may. Harmless when repeated.
        @Override
        void close();
    }
}
