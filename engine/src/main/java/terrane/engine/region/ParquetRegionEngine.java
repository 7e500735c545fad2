package terrane.engine.region;

import org.apache.arrow.memory.BufferAllocator;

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
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckParser;
import terrane.engine.compaction.RowSieve;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.scan.AggregateScanner;
import terrane.engine.scan.RegionScanner;
import terrane.engine.scan.RowScanner;
import terrane.engine.scan.TextScanner;
import terrane.engine.series.FileCaches;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Writes, merges and scans Parquet files. DuckDB runs the queries that the scanners cannot answer.
public final class ParquetRegionEngine implements RegionEngine {
    private final DuckDatabase duck;
    private final BufferAllocator allocator;
    private final ParquetFlushWriter writer;
    private final FileMerger merger;
    private final RegionScanner scans;
    private final AggregateScanner aggregates;
    private final RowScanner rows;
    private final TextScanner texts;

    /// @param duck is closed with this
    /// @param files may be shared by the engines of one JVM, so that they share a part of its heap
    public ParquetRegionEngine(DuckDatabase duck, BufferAllocator allocator, FileCaches files) {
        this.duck = duck;
        this.allocator = allocator;
        this.writer = new ParquetFlushWriter();
        this.merger = new FileMerger();
        this.scans = new RegionScanner(duck, allocator, files);
        this.aggregates = new AggregateScanner(files);
        this.rows = new RowScanner(allocator, files);
        this.texts = new TextScanner(files);
    }

    @Override
    public List<FlushedFile> write(
            MemtableSnapshot snapshot, TableSchema schema, List<TimeRange> older, Path target)
            throws InterruptedException {
        return writer.write(snapshot, schema, older, target);
    }

    @Override
    public long flushCpuNanos() {
        return writer.cpuNanos();
    }

    @Override
    public Merged merge(
            List<SourceFile> files, List<TimeRange> older, TableSchema schema, Path target)
            throws InterruptedException {
        return merger.merge(files, older, schema, target);
    }

    @Override
    public Optional<Merged> sift(
            List<SourceFile> files,
            List<TimeRange> older,
            RowSieve sieve,
            TableSchema schema,
            Path target)
            throws InterruptedException {
        return merger.sift(files, older, sieve, schema, target);
    }

    @Override
    public Rows scan(
            ScanRequest spec,
            TableSchema schema,
            List<SourceFile> files,
            List<MemtableSnapshot> memtables) {
        return scans.scan(spec, schema, files, memtables);
    }

    @Override
    public Rows query(
            String sql, List<Relation> relations, boolean isReadOnce, Preparation preparation) {
        return scans.query(sql, relations, isReadOnce, preparation);
    }

    @Override
    public Rows rows(RowRequest request, RegionSources region) {
        return rows.scan(request, region);
    }

    @Override
    public TextRows text(
            RowRequest request, RegionSources region, Function<List<Column>, RowWriter> writer) {
        return rows.isForText(request, region)
                ? rows.text(request, region, writer)
                : texts.scan(request.rows(), region, writer);
    }

    @Override
    public PieceParts piece(PieceRequest request, RegionSources region) {
        return aggregates.piece(request, region, allocator);
    }

    @Override
    public List<AggregateGroups> aggregate(AggregateRequest request, RegionSources region)
            throws InterruptedException {
        return aggregates.aggregate(request, region);
    }

    @Override
    public void prepare(SourceFile file, TableSchema schema) throws InterruptedException {
        aggregates.prepare(file, schema);
    }

    @Override
    public CutChooser.Source series(SourceFile file, TableSchema schema)
            throws InterruptedException {
        return aggregates.series(file, schema);
    }

    @Override
    public void preload(SourceFile file, TableSchema schema) throws InterruptedException {
        aggregates.preload(file, schema);
    }

    @Override
    public String parse(String sql) throws InterruptedException {
        try (var session = duck.session()) {
            return session.run(() -> DuckParser.parse(session.connection(), sql));
        }
    }

    @Override
    public void close() {
        texts.close();
        rows.close();
        aggregates.close();
        writer.close();
        merger.close();
        duck.close();
    }

    @Override
    public void samples(ScanRequest request, RegionSources region, Supplier<SampleSink> sinks)
            throws InterruptedException {
        aggregates.samples(request, region, sinks);
    }
}
