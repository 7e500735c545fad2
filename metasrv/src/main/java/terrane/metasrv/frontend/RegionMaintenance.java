package terrane.metasrv.frontend;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;

/// Has the leaders of regions flush or compact them for a client, and waits until they have.
final class RegionMaintenance {
    /// Longer than other delays between attempts, because each attempt may write a file.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /// Each attempt has at least this long, and the last one ends before the frontend gives up.
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

    /// Of one datanode at a time. A small region mostly waits for shared storage.
    private static final int REGIONS_MAX = 8;

    private final CatalogStore store;
    private final LostLogCheck lostLogs;
    private final Mailbox mailbox;
    private final Clock clock;

    RegionMaintenance(CatalogStore store, Mailbox mailbox, LostLogCheck lostLogs, Clock clock) {
        this.store = store;
        this.lostLogs = lostLogs;
        this.mailbox = mailbox;
        this.clock = clock;
    }

    /// What to do with each region.
    private interface Task {
        Instruction<Instruction.Position> instruction(RegionId region, Epoch epoch);
    }

    /// Blocks until all rows that the leaders had applied before this call are in files.
    ///
    /// @throws TerraneException.Unavailable if that took too long, with the error of the last
    ///   attempt
    Reply.Ack flush(FrontendRequest.FlushTable request) throws InterruptedException {
        return flush(regions(request.name()));
    }

    Reply.Ack flush(FrontendRequest.FlushRegion request) throws InterruptedException {
        return flush(List.of(known(request.region())));
    }

    /// Does nothing if there is no such table.
    void flush(TableId table) throws InterruptedException {
        flush(
                store.read(catalog -> catalog.regions(table)).stream()
                        .map(RegionRecord::id)
                        .toList());
    }

    private Reply.Ack flush(List<RegionId> regions) throws InterruptedException {
        return run(
                regions,
                Instruction.Flush::new,
                FrontendRequest.FLUSH_TIMEOUT,
                "a region could not be flushed in time; no row is lost, because the log has them;"
                        + " try again");
    }

    /// Blocks until the files that the regions had before this call are merged as far as possible.
    ///
    /// @throws TerraneException.Unavailable if that took too long, with the error of the last
    ///   attempt
    Reply.Ack compact(FrontendRequest.CompactTable request) throws InterruptedException {
        return compact(regions(request.name()));
    }

    Reply.Ack compact(FrontendRequest.CompactRegion request) throws InterruptedException {
        return compact(List.of(known(request.region())));
    }

    private Reply.Ack compact(List<RegionId> regions) throws InterruptedException {
        return run(
                regions,
                Instruction.Compact::new,
                FrontendRequest.COMPACTION_TIMEOUT,
                "a region could not be compacted in time; its datanode continues; repeat the"
                        + " statement to wait for it");
    }

    private List<RegionId> regions(TableName name) {
        return store.read(catalog -> catalog.table(name))
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.TABLE_NOT_FOUND, "no such table: %s", name))
                .table()
                .regions();
    }

    private RegionId known(RegionId id) {
        if (store.read(catalog -> catalog.region(id)).isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.REGION_NOT_FOUND,
                    "no such region: %s; information_schema.region_peers has the ids",
                    id);
        }
        return id;
    }

    private Reply.Ack run(List<RegionId> regions, Task task, Duration timeout, String tooLate)
            throws InterruptedException {
        // The reply has to arrive before the frontend gives up.
        long deadline = clock.nanosAfter(timeout.minus(ATTEMPT_TIMEOUT.multipliedBy(2)));
        var lost = new ConcurrentSkipListSet<RegionId>();
        ParallelTasks.Task<RegionId> one =
                region -> {
                    if (!repeat(region, task, deadline, tooLate)) {
                        lost.add(region);
                    }
                };
        var groups = store.read(catalog -> byLeader(regions, catalog));
        ParallelTasks.forEach(
                groups, groups.size(), own -> ParallelTasks.forEach(own, REGIONS_MAX, one));
        // Only now, because a flush saves the rows of the other regions.
        lostLogs.check(lost::contains, "regions without a leader were left out");
        if (!lost.isEmpty()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY, "regions are being recovered; try again: %s", lost);
        }
        return new Reply.Ack();
    }

    private static List<List<RegionId>> byLeader(List<RegionId> regions, Catalog catalog) {
        var groups = new LinkedHashMap<Optional<Node>, List<RegionId>>();
        for (var id : regions) {
            var leader = catalog.region(id).map(region -> region.leadership().leaseHolder());
            groups.computeIfAbsent(leader, _ -> new ArrayList<>()).add(id);
        }
        return List.copyOf(groups.values());
    }

    /// @return false if the region has lost its log and its leader
    private boolean repeat(RegionId region, Task task, long deadline, String tooLate)
            throws InterruptedException {
        var failure = attempt(region, task, deadline);
        while (failure.isPresent() && !lostLogs.hasLostLogAndLeader(region)) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        failure.get().code(),
                        "%s: region=%s cause=%s",
                        tooLate,
                        region,
                        failure.get().text());
            }
            clock.sleep(RETRY_DELAY);
            failure = attempt(region, task, deadline);
        }
        return failure.isEmpty();
    }

    /// @return why it failed, if another attempt may succeed, perhaps with another leader
    private Optional<TerraneException> attempt(RegionId id, Task task, long deadline)
            throws InterruptedException {
        var region = store.read(catalog -> catalog.region(id));
        if (region.isEmpty()) {
            // The table was dropped, or the region was replaced: its rows are in files, but perhaps
            // not merged.
            for (var other : store.read(catalog -> catalog.regions(id.table()))) {
                var failure = attempt(other.id(), task, deadline);
                if (failure.isPresent()) {
                    return failure;
                }
            }
            return Optional.empty();
        }
        if (!(region.get().leadership() instanceof Leadership.Led(Node node, var epoch))) {
            return Optional.of(
                    TerraneException.unavailable(ErrorCode.NOT_READY, "the region has no leader"));
        }
        try {
            var timeout = clock.until(deadline).plus(ATTEMPT_TIMEOUT);
            mailbox.send(node, task.instruction(id, epoch), timeout);
            return Optional.empty();
        } catch (TerraneException.NotLeader
                | TerraneException.Unavailable
                | TerraneException.Uncertain e) {
            return Optional.of(e);
        }
    }
}
