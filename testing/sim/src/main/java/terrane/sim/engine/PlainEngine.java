package terrane.sim.engine;

import terrane.core.Invariant;
import terrane.core.WalOffset;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.repartition.CutChooser;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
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
import terrane.engine.compaction.ObsoleteRows;
import terrane.engine.compaction.RowSieve;
import terrane.engine.compaction.ShareSieve;
import terrane.engine.compaction.TimeWindow;
import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.parquet.FileColumn;
import terrane.engine.region.FlushedFile;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.ScanPart;
import terrane.query.load.TextRows;
import terrane.sim.world.SimProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Replaces DuckDB: writes rows into plain files and reads them back. Both take simulated time.
public final class PlainEngine implements RegionEngine {
    private static final Duration WRITE_MIN = Duration.ofMillis(2);
    private static final Duration WRITE_MAX = Duration.ofMillis(40);

    /// Longer than a flush, as for large files, so that the region changes meanwhile.
    private static final Duration MERGE_MAX = Duration.ofSeconds(2);

    private static final Duration READ_MAX = Duration.ofMillis(4);

    private final SimProcess process;

    public PlainEngine(SimProcess process) {
        this.process = process;
    }

    @Override
    public List<FlushedFile> write(
            MemtableSnapshot snapshot, TableSchema schema, List<TimeRange> older, Path target)
            throws InterruptedException {
        var byWindow = new TreeMap<Long, List<PlainRow>>();
        for (var row : rows(snapshot, schema)) {
            long window = TimeWindow.number(row.time(), schema.timeIndex().type());
            byWindow.computeIfAbsent(window, _ -> new ArrayList<>()).add(row);
        }
        var files = new ArrayList<FlushedFile>();
        for (var rows : byWindow.values()) {
            var path = target.resolveSibling(target.getFileName() + "-" + files.size());
            files.add(write(rows, schema, path));
        }
        return files;
    }

    @Override
    public long flushCpuNanos() {
        return 0;
    }

    @Override
    public Merged merge(
            List<SourceFile> files, List<TimeRange> older, TableSchema schema, Path target)
            throws InterruptedException {
        process.clock().sleep(process.world().random().between(Duration.ZERO, MERGE_MAX));
        var rows = files.stream().flatMap(file -> read(file).stream()).toList();
        return new Merged(Optional.of(write(rows, schema, target)), 0);
    }

    @Override
    public Optional<Merged> sift(
            List<SourceFile> files,
            List<TimeRange> older,
            RowSieve sieve,
            TableSchema schema,
            Path target)
            throws InterruptedException {
        Predicate<PlainRow> keeps =
                switch (sieve) {
                    case ObsoleteRows.Sieve obsolete -> row -> obsolete.keeps(row.time());
                    case ShareSieve(var share) -> row -> row.isIn(share, schema);
                    default ->
                            throw new UnsupportedOperationException(
                                    "the simulation has no physical tables");
                };
        process.clock().sleep(process.world().random().between(Duration.ZERO, MERGE_MAX));
        var rows = files.stream().flatMap(file -> read(file).stream()).filter(keeps).toList();
        return Optional.of(
                new Merged(
                        rows.isEmpty()
                                ? Optional.empty()
                                : Optional.of(write(rows, schema, target)),
                        0));
    }

    private FlushedFile write(List<PlainRow> rows, TableSchema schema, Path target)
            throws InterruptedException {
        Invariant.check(!Files.exists(target), "writing into an existing file=%s", target);
        process.clock().sleep(process.world().random().between(WRITE_MIN, WRITE_MAX));
        var merged = PlainRow.merged(rows, schema);
        byte[] content = encode(merged);
        try {
            Files.write(target, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var times = rows.stream().mapToLong(PlainRow::time).summaryStatistics();
        var offsets = merged.stream().mapToLong(PlainRow::offset).summaryStatistics();
        return new FlushedFile(
                target,
                content.length,
                merged.size(),
                times.getMin(),
                times.getMax(),
                new WalOffset(offsets.getMin()),
                new WalOffset(offsets.getMax()),
                schema.version(),
                merged.stream().anyMatch(row -> row.state() != FileColumn.ORDINARY));
    }

    private static List<PlainRow> rows(MemtableSnapshot snapshot, TableSchema schema) {
        return snapshot.batches(TimeRange.ALL, _ -> true)
                .flatMap(record -> rows(record, schema).stream())
                .toList();
    }

    private static List<PlainRow> rows(BatchColumns record, TableSchema schema) {
        var columns =
                schema.columns().stream()
                        .flatMap(column -> record.column(StoredColumn.of(column)).stream())
                        .toList();
        int state = record.isDelete() ? FileColumn.DELETED : FileColumn.ORDINARY;
        long[] times = record.times();
        var rows = new ArrayList<PlainRow>();
        for (int row = 0; row < times.length; row++) {
            var values = new TreeMap<Integer, String>();
            for (var column : columns) {
                if (!column.isNull(row)) {
                    values.put(column.columnId(), text(column, row));
                }
            }
            rows.add(new PlainRow(record.offset().value(), row, state, times[row], values));
        }
        return rows;
    }

    private static String text(ColumnValues column, int row) {
        return switch (column) {
            case ColumnValues.Longs longs -> Long.toString(longs.values()[row]);
            case ColumnValues.Doubles doubles -> Double.toString(doubles.values()[row]);
            case ColumnValues.Bytes bytes ->
                    new String(bytes.dictionary()[bytes.codes()[row]], StandardCharsets.UTF_8);
        };
    }

    private static byte[] encode(List<PlainRow> rows) {
        var out = new ByteWriter();
        out.list(rows, (o, row) -> row.encode(o));
        return out.toBytes();
    }

    /// Returns the offsets of the records whose rows are in a file.
    public static SortedSet<Long> offsets(byte[] file) {
        var offsets = new TreeSet<Long>();
        new ByteReader(file).list(PlainRow::decode).forEach(row -> offsets.add(row.offset()));
        return offsets;
    }

    @Override
    public Rows scan(
            ScanRequest spec,
            TableSchema schema,
            List<SourceFile> files,
            List<MemtableSnapshot> memtables) {
        return new PlainScan(spec, schema, files, memtables);
    }

    /// Decodes the rows of one part as [#scan] returns them: a value for each requested column.
    public static List<List<Optional<String>>> decode(byte[] part) {
        return new ByteReader(part)
                .list(row -> row.list(value -> value.optional(ByteReader::string)));
    }

    /// The rows of an inherited file have the version that the manifest gives it.
    private static List<PlainRow> read(SourceFile source) {
        var file = source.file();
        var rows = read(source.path());
        return file.inheritance().isEmpty()
                ? rows
                : rows.stream().map(row -> row.at(file.lastOffset().value())).toList();
    }

    @Override
    public CutChooser.Source series(SourceFile file, TableSchema schema) {
        var tag = schema.tags().getFirst();
        var counts =
                read(file).stream()
                        .collect(
                                Collectors.groupingBy(
                                        row -> row.text(tag), TreeMap::new, Collectors.counting()));
        var values =
                counts.keySet().stream()
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new);
        return new CutChooser.Source(
                List.of(
                        new PackedBatch.Tag(
                                tag.id(),
                                tag.type(),
                                values,
                                IntStream.rangeClosed(1, values.length).toArray())),
                counts.values().stream().mapToLong(Long::longValue).toArray());
    }

    private static List<PlainRow> read(Path path) {
        try {
            return new ByteReader(Files.readAllBytes(path)).list(PlainRow::decode);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// One scan, which returns all rows in one part.
    private final class PlainScan implements Rows {
        private final ScanRequest spec;
        private final TableSchema schema;
        private final List<SourceFile> files;
        private final List<MemtableSnapshot> memtables;
        private boolean over;

        PlainScan(
                ScanRequest spec,
                TableSchema schema,
                List<SourceFile> files,
                List<MemtableSnapshot> memtables) {
            this.spec = spec;
            this.schema = schema;
            this.files = files;
            this.memtables = memtables;
        }

        @Override
        public Optional<ScanPart> next() throws InterruptedException {
            if (over) {
                return Optional.empty();
            }
            over = true;
            process.clock().sleep(process.world().random().between(Duration.ZERO, READ_MAX));
            var rows = new ArrayList<PlainRow>();
            for (var file : files) {
                rows.addAll(read(file));
            }
            // As in the real engine, the order of the memtables counts: those of parents have
            // offsets of other logs.
            long version = Long.MAX_VALUE / 2;
            for (var memtable : memtables) {
                for (var row : rows(memtable, schema)) {
                    rows.add(row.at(version++));
                }
            }
            for (var condition : spec.predicates()) {
                if (condition instanceof terrane.core.scan.Predicate.InShare(int _, var share)) {
                    rows.removeIf(row -> !row.isIn(share, schema));
                }
            }
            var found =
                    PlainRow.merged(rows, schema).stream()
                            .filter(row -> row.state() != FileColumn.DELETED)
                            .filter(row ->
                                    row.time() >= spec.times().from()
                                            && row.time() <= spec.times().to())
                            .toList();
            var out = new ByteWriter();
            out.list(found, this::encode);
            return Optional.of(new ScanPart(found.size(), out.toBytes()));
        }

        private void encode(ByteWriter out, PlainRow row) {
            out.list(
                    spec.columnIds(),
                    (o, id) ->
                            o.optional(
                                    Optional.ofNullable(row.values().get(id)), ByteWriter::string));
        }

        @Override
        public void close() {
            over = true;
        }
    }

    @Override
    public PieceParts piece(PieceRequest request, RegionSources region) {
        throw new IllegalStateException("the simulation scans regions and computes no pieces");
    }

    @Override
    public List<AggregateGroups> aggregate(AggregateRequest request, RegionSources region) {
        throw new IllegalStateException("the simulation scans regions and computes no aggregates");
    }

    @Override
    public Rows rows(RowRequest request, RegionSources region) {
        throw new IllegalStateException("the simulation scans regions and selects no rows");
    }

    @Override
    public TextRows text(
            RowRequest request, RegionSources region, Function<List<Column>, RowWriter> writer) {
        throw new IllegalStateException("the simulation scans regions and writes no text");
    }

    @Override
    public Rows query(
            String sql, List<Relation> relations, boolean isReadOnce, Preparation preparation) {
        throw new IllegalStateException("the simulation scans regions and runs no SQL");
    }

    @Override
    public void prepare(SourceFile file, TableSchema schema) {}

    @Override
    public void preload(SourceFile file, TableSchema schema) {}

    @Override
    public String parse(String sql) {
        throw new IllegalStateException("the simulation scans regions and runs no SQL");
    }

    @Override
    public void close() {}

    @Override
    public void samples(ScanRequest request, RegionSources region, Supplier<SampleSink> sinks) {
        throw new IllegalStateException("the simulation scans regions and runs no PromQL");
    }
}
