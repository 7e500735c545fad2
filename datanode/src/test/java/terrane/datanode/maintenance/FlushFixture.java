package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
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
import terrane.datanode.region.RegionRequestHandler;
import terrane.datanode.region.TwoNodes;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.write.WriteBufferManager;
import terrane.duckdb.DuckDatabase;
import terrane.engine.compaction.RowSieve;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.FlushedFile;
import terrane.engine.region.ParquetRegionEngine;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.ObjectStore;
import terrane.query.load.TextRows;
import terrane.wire.message.RegionRequest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/// A region's leader that flushes real files into a store. The store can lose its replies.
public final class FlushFixture implements AutoCloseable {
    public static final Epoch EPOCH = new Epoch(1);

    public final RegionMap regions = new RegionMap();
    final AtomicInteger written = new AtomicInteger();
    final Path spill;
    public final Path cached;
    public final TwoNodes nodes;
    public final TwoNodes.Side leader;
    public final FileCache cache;
    public final WriteBufferManager writeBuffers;
    final FlushScheduler flusher;
    public final CompactionScheduler compactor;

    /// How many files were replaced.
    public final AtomicInteger compacted = new AtomicInteger();

    /// What happens while files are merged.
    Meanwhile duringMerge = () -> {};

    /// More have too many series for a merge.
    int mergedFilesMax = Integer.MAX_VALUE;

    /// The files whose indexes were read before a query.
    public final List<String> prepared = new CopyOnWriteArrayList<>();

    /// The rows that each aggregation had to read.
    public final List<Long> aggregated = new CopyOnWriteArrayList<>();

    public final RegionEngine engine;
    private final DuckDatabase duck;
    private boolean repliesAreLost;

    interface Meanwhile {
        void run() throws InterruptedException;
    }

    /// Scans the region.
    public final RegionRequestHandler requests;

    public FlushFixture(Path folder) throws Exception {
        this(folder, 1 << 20);
    }

    public FlushFixture(Path folder, long cacheBytes) throws Exception {
        nodes = new TwoNodes(folder.resolve("store"));
        leader = nodes.claims(1, EPOCH.value());
        regions.put(leader.replica);
        spill = Files.createDirectory(folder.resolve("spill"));
        cached = Files.createDirectory(folder.resolve("cache"));
        var duckSettings =
                new DuckDatabase.Settings(
                        64L << 20, 1, spill, List.of(spill, cached), Duration.ofSeconds(10));
        duck = DuckDatabase.open(duckSettings, nodes.clock);
        var store = new Lossy();
        engine =
                new CountingEngine(
                        new ParquetRegionEngine(duck, nodes.allocator, new FileCaches()));
        cache = new FileCache(store, cached, cacheBytes, 0);
        var settings = new FlushScheduler.Settings(spill, Randomness.system());
        writeBuffers = new WriteBufferManager(regions, 1 << 20, 2 << 20);
        requests =
                new RegionRequestHandler(
                        leader.node,
                        regions,
                        writeBuffers,
                        engine,
                        cache,
                        (_, _) -> {},
                        new NoLoad(),
                        nodes.clock);
        flusher =
                new FlushScheduler(
                        writeBuffers,
                        engine,
                        store,
                        cache,
                        leader.node,
                        nodes.clock,
                        settings,
                        _ -> true,
                        _ -> {});
        compactor =
                new CompactionScheduler(
                        regions,
                        engine,
                        store,
                        cache,
                        leader.node,
                        nodes.clock,
                        settings,
                        (files, _) -> compacted.addAndGet(files.size()));
    }

    public void flush() throws InterruptedException {
        flusher.flushNow(leader.replica, EPOCH);
    }

    /// Writes a row and flushes it. The store keeps the file, but the reply is lost.
    void flushWithLostReply(long key) throws InterruptedException {
        leader.write(1, key);
        repliesAreLost = true;
        assertThatThrownBy(this::flush).isInstanceOf(TerraneException.Unavailable.class);
        repliesAreLost = false;
    }

    /// Scans the region as a frontend does.
    ///
    /// @return the number of rows
    public long scan(ScanRequest spec) throws InterruptedException {
        var scan = new RegionRequest.Scan(TwoNodes.REGION, EPOCH, leader.node.incarnation(), spec);
        var rows = new AtomicLong();
        requests.scan(scan, reply -> rows.addAndGet(((RegionRequest.ScanChunk) reply).rowCount()));
        return rows.get();
    }

    /// The files in storage, by the names that manifests use.
    List<String> files() throws InterruptedException {
        var objects = new RegionPaths(TwoNodes.REGION);
        return nodes.store.list(objects.folder() + "data/").stream()
                .map(ObjectStore.ObjectInfo::name)
                .map(name -> name.substring(objects.folder().length()))
                .toList();
    }

    /// The files that the manifest names.
    public List<String> named() {
        return leader.replica.data().manifest().files().stream().map(file -> file.name()).toList();
    }

    /// Deletes the file that was written and not uploaded.
    void deleteWrittenFile() throws IOException {
        try (var local = Files.list(spill)) {
            Files.delete(local.findAny().orElseThrow());
        }
    }

    /// Deletes everything that this datanode has on its disk.
    void deleteFolders() throws IOException {
        for (var folder : List.of(spill, cached)) {
            try (var files = Files.walk(folder)) {
                for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() {
        compactor.close();
        regions.close();
        duck.close();
        nodes.close();
    }

    /// Counts the files that it writes.
    private final class CountingEngine implements RegionEngine {
        private final RegionEngine engine;

        CountingEngine(RegionEngine engine) {
            this.engine = engine;
        }

        @Override
        public List<FlushedFile> write(
                MemtableSnapshot snapshot, TableSchema schema, List<TimeRange> older, Path target)
                throws InterruptedException {
            written.incrementAndGet();
            return engine.write(snapshot, schema, older, target);
        }

        @Override
        public CutChooser.Source series(SourceFile file, TableSchema schema)
                throws InterruptedException {
            return engine.series(file, schema);
        }

        @Override
        public long flushCpuNanos() {
            return engine.flushCpuNanos();
        }

        private void beginMerge(List<SourceFile> files) throws InterruptedException {
            duringMerge.run();
            if (files.size() > mergedFilesMax) {
                throw TerraneException.rejected(ErrorCode.TOO_LARGE, "too many series");
            }
        }

        @Override
        public Merged merge(
                List<SourceFile> files, List<TimeRange> older, TableSchema schema, Path target)
                throws InterruptedException {
            beginMerge(files);
            return engine.merge(files, older, schema, target);
        }

        @Override
        public Optional<Merged> sift(
                List<SourceFile> files,
                List<TimeRange> older,
                RowSieve sieve,
                TableSchema schema,
                Path target)
                throws InterruptedException {
            beginMerge(files);
            return engine.sift(files, older, sieve, schema, target);
        }

        @Override
        public Rows scan(
                ScanRequest spec,
                TableSchema schema,
                List<SourceFile> files,
                List<MemtableSnapshot> memtables) {
            return engine.scan(spec, schema, files, memtables);
        }

        @Override
        public Rows rows(RowRequest request, RegionSources region) {
            return engine.rows(request, region);
        }

        @Override
        public TextRows text(
                RowRequest request,
                RegionSources region,
                Function<List<Column>, RowWriter> writer) {
            return engine.text(request, region, writer);
        }

        @Override
        public PieceParts piece(PieceRequest request, RegionSources region) {
            return engine.piece(request, region);
        }

        @Override
        public List<AggregateGroups> aggregate(AggregateRequest request, RegionSources region)
                throws InterruptedException {
            var groups = engine.aggregate(request, region);
            aggregated.add(region.rowsRead().sum());
            return groups;
        }

        @Override
        public void samples(ScanRequest request, RegionSources region, Supplier<SampleSink> sinks)
                throws InterruptedException {
            engine.samples(request, region, sinks);
        }

        @Override
        public Rows query(
                String sql, List<Relation> relations, boolean isReadOnce, Preparation preparation) {
            return engine.query(sql, relations, isReadOnce, preparation);
        }

        @Override
        public void preload(SourceFile file, TableSchema schema) {}

        @Override
        public void prepare(SourceFile file, TableSchema schema) throws InterruptedException {
            engine.prepare(file, schema);
            prepared.add(file.file().name());
        }

        @Override
        public String parse(String sql) throws InterruptedException {
            return engine.parse(sql);
        }

        @Override
        public void close() {
            engine.close();
        }
    }

    static final class NoLoad implements RegionRequestHandler.Load {
        @Override
        public void countFollowerRead() {}

        @Override
        public void countWrite(int bytes) {}

        @Override
        public void countScannedRows(long rows) {}
    }

    /// Keeps the uploaded files and can lose its replies.
    private final class Lossy implements ObjectStore {
        @Override
        public void upload(String name, Path file) throws InterruptedException {
            nodes.store.upload(name, file);
            if (repliesAreLost) {
                throw TerraneException.unavailable(ErrorCode.STORAGE_UNAVAILABLE, "no answer");
            }
        }

        @Override
        public CreateResult create(String name, byte[] content) throws InterruptedException {
            return nodes.store.create(name, content);
        }

        @Override
        public boolean copy(String name, String copy) throws InterruptedException {
            return nodes.store.copy(name, copy);
        }

        @Override
        public Optional<byte[]> read(String name) throws InterruptedException {
            return nodes.store.read(name);
        }

        @Override
        public Optional<byte[]> read(String name, long position, int length)
                throws InterruptedException {
            return nodes.store.read(name, position, length);
        }

        @Override
        public boolean download(String name, Path file) throws InterruptedException {
            return nodes.store.download(name, file);
        }

        @Override
        public List<ObjectInfo> list(String prefix) throws InterruptedException {
            return nodes.store.list(prefix);
        }

        @Override
        public void delete(String name) throws InterruptedException {
            nodes.store.delete(name);
        }

        @Override
        public void close() {}
    }
}
