package terrane.datanode.repartition;

import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.bytes.ByteReader;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.partition.PartitionHash;
import terrane.core.repartition.CutChooser;
import terrane.core.scan.Predicate;
import terrane.core.table.TableSchema;
import terrane.datanode.maintenance.FlushScheduler;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.storage.FileCache;
import terrane.wire.message.MessageCodec;
import terrane.wire.message.RegionRequest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Finds where a region should be cut, from its newest rows and its recent queries.
public final class CutProposer {
    /// The records of some seconds under load.
    private static final int RECORDS_MAX = 1_024;

    /// With fewer rows in memory, the newest file counts too.
    private static final long ROWS_MIN = 100_000;

    private final RegionEngine engine;
    private final FileCache cache;
    private final FlushScheduler.LevelCheck levels;

    public CutProposer(RegionEngine engine, FileCache cache, FlushScheduler.LevelCheck levels) {
        this.levels = levels;
        this.engine = engine;
        this.cache = cache;
    }

    /// @param range the region's; empty if the table has no rule yet
    CutChooser.Cut propose(RegionReplica replica, Epoch epoch, Optional<HashRange> range)
            throws InterruptedException {
        var view = replica.read(epoch);
        var sources = new ArrayList<CutChooser.Source>();
        long rows = 0;
        for (var memtable : view.memtables()) {
            sources.add(
                    new CutChooser.Source(
                            memtable.series().tags(), memtable.countRowsOfSeries(RECORDS_MAX)));
            rows += memtable.rowCount();
        }
        var newest =
                view.files().stream()
                        .max(
                                Comparator.comparingLong(Manifest.DataFile::maxTime)
                                        .thenComparingLong(Manifest.DataFile::rowCount));
        if (rows < ROWS_MIN && newest.isPresent()) {
            var file = newest.get();
            try (var local =
                    cache.openOnce(
                            new RegionPaths(replica.region()).object(file), file.sizeBytes())) {
                sources.add(engine.series(new SourceFile(local.path(), file), view.schema()));
            }
        }
        return range.isPresent()
                ? CutChooser.choose(range.get(), sources)
                : firstCut(view.schema(), sources, comparedColumns(replica));
    }

    private CutChooser.Cut firstCut(
            TableSchema schema, List<CutChooser.Source> sources, List<Integer> compared)
            throws InterruptedException {
        var hash = CutChooser.chooseHash(schema, sources, compared);
        var cut = CutChooser.choose(HashRange.of(hash), sources);
        return CutChooser.allowsBatches(schema)
                        && CutChooser.needsBatches(sources, cut)
                        && levels.has(FormatLevel.BATCHES)
                ? CutChooser.Cut.ofBatches(HashRange.of(PartitionHash.OF_BATCHES))
                : cut;
    }

    private static List<Integer> comparedColumns(RegionReplica replica) {
        return replica.recentQueries().stream()
                .map(bytes ->
                        MessageCodec.decode(new ByteReader(bytes), RegionRequest.DirectQuery.class))
                .flatMap(query -> conditions(query).stream())
                .filter(condition ->
                        condition instanceof Predicate.In
                                || (condition instanceof Predicate.Compare compare
                                        && compare.operator() == PartitionExpr.Operator.EQ))
                .map(Predicate::columnId)
                .toList();
    }

    private static List<Predicate> conditions(RegionRequest.DirectQuery query) {
        return switch (query) {
            case RegionRequest.Aggregate aggregate -> aggregate.request().conditions();
            case RegionRequest.Compute compute ->
                    compute.pieces().stream()
                            .flatMap(piece -> piece.rows().predicates().stream())
                            .toList();
            case RegionRequest.Evaluate evaluate -> evaluate.rows().predicates();
            case RegionRequest.SelectRows select -> select.request().rows().predicates();
            case RegionRequest.SelectText select -> select.request().rows().predicates();
        };
    }
}
