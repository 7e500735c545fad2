package terrane.datanode.maintenance;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.table.AppendSwitch;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.core.time.Clock;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.compaction.CompactionPicker;
import terrane.engine.compaction.DivisionPicker;
import terrane.engine.compaction.MergeBatch;
import terrane.engine.compaction.ObsoleteRows;
import terrane.engine.compaction.OverlapPicker;
import terrane.engine.compaction.PeriodPicker;
import terrane.engine.compaction.ThinningPicker;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Chooses the next step of one region's compaction: inherited files first, then merges, expired
/// rows, [RegionThinning] and the division of wide files. For one thread at a time.
final class RegionCompactor {
    private static final System.Logger LOG = System.getLogger(RegionCompactor.class.getName());

    /// See [#fittingRows]. Later files may have fewer series.
    private static final Duration FITTING_TIME = Duration.ofDays(1);

    /// After a failed merge. A damaged file fails every time.
    private static final Duration FAILED_DELAY = Duration.ofMinutes(1);

    /// See [CompactionPicker#pick].
    private static final Duration QUIET_TIME = Duration.ofHours(1);

    /// Of [#flushes], and of the looks at files, which grow old without a change of the manifest.
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final RegionReplica replica;
    private final RewriteBudget rewrites;
    private final Clock clock;
    private final long fileBytesMax;

    /// When the region reached which flushed offset, within the last [#QUIET_TIME].
    private final ArrayDeque<Flush> flushes = new ArrayDeque<>();

    /// With which nothing was left to do, and when to look again if the table is thinned or has a
    /// ttl.
    private Optional<State> done = Optional.empty();

    private long doneUntilNanos;

    /// The files without rows of the logical tables that were dropped by that schema version.
    private final Set<String> sifted = new HashSet<>();

    private int siftedSchema;
    private long pausedUntilNanos;

    /// How many rows a merge may take, after one had too many series, and until when.
    private long fittingRows = Long.MAX_VALUE;

    private long fittingUntilNanos;

    private record Flush(long nanos, WalOffset flushed) {}

    private record State(long manifestVersion, int schemaVersion, WalOffset quietBelow) {}

    /// A client's wish to merge all files that the region had. Without these limits, a region that
    /// is flushed often would never be done.
    ///
    /// @param upTo files that reach beyond this offset came later
    /// @param askedAt rows that expire later may stay
    record Goal(WalOffset upTo, Instant askedAt) {}

    enum Progress {
        ADVANCED,

        /// The step has to wait, or its results were not needed any more.
        NONE,

        /// Nothing is left to do.
        DONE;

        private static Progress of(boolean isReplaced) {
            return isReplaced ? ADVANCED : NONE;
        }
    }

    /// @param fileBytesMax of the files of days and weeks
    RegionCompactor(RegionReplica replica, RewriteBudget rewrites, Clock clock, long fileBytesMax) {
        this.replica = replica;
        this.rewrites = rewrites;
        this.clock = clock;
        this.fileBytesMax = fileBytesMax;
        this.pausedUntilNanos = clock.nanos();
    }

    RegionReplica replica() {
        return replica;
    }

    /// Whether a step without a goal may find something to do. Looks at no file.
    boolean isDue() {
        var schema = replica.data().schema();
        boolean mayHaveAged =
                (ThinningOptions.areIn(schema.options()) || schema.ttl().isPresent())
                        && clock.passed(doneUntilNanos);
        return (!done.equals(Optional.of(state(schema))) || mayHaveAged)
                && !replica.data().manifest().files().isEmpty()
                && clock.passed(pausedUntilNanos);
    }

    void pauseAfterFailure() {
        pausedUntilNanos = clock.nanosAfter(FAILED_DELAY);
    }

    private State state(TableSchema schema) {
        var manifest = replica.data().manifest();
        return new State(manifest.version(), schema.version(), quietBelow(manifest.flushed()));
    }

    /// @return the flushed offset of an hour ago; 0 if the region was not led here then
    private WalOffset quietBelow(WalOffset flushed) {
        long now = clock.nanos();
        if (flushes.isEmpty()
                || (now - flushes.getLast().nanos >= INTERVAL.toNanos()
                        && flushes.getLast().flushed.isBelow(flushed))) {
            flushes.add(new Flush(now, flushed));
        }
        var quiet = WalOffset.ZERO;
        while (!flushes.isEmpty() && now - flushes.getFirst().nanos >= QUIET_TIME.toNanos()) {
            quiet = flushes.removeFirst().flushed;
        }
        if (!quiet.equals(WalOffset.ZERO)) {
            flushes.addFirst(new Flush(now - QUIET_TIME.toNanos(), quiet));
        }
        return quiet;
    }

    Progress step(FileReplacer replacer, Optional<Goal> goal) throws InterruptedException {
        var state = state(replacer.schema());
        var inherited = newestInherited();
        var allowed =
                inherited.stream()
                        .takeWhile(file ->
                                goal.isPresent()
                                        || rewrites.trySpend(replica.region(), file.sizeBytes()))
                        .toList();
        if (!allowed.isEmpty()) {
            return Progress.of(replacer.rewriteInherited(allowed));
        }
        if (goal.isPresent()) {
            return stepTowards(goal.get(), replacer);
        }
        var progress = stepInBackground(replacer, state.quietBelow());
        if (progress == Progress.DONE && inherited.isEmpty()) {
            done = Optional.of(state);
            doneUntilNanos = clock.nanosAfter(INTERVAL);
        }
        return progress;
    }

    /// Queries read the newest most.
    private List<DataFile> newestInherited() {
        var all =
                replica.data().files().stream()
                        .filter(file -> file.inheritance().isPresent())
                        .sorted(Comparator.comparingLong(DataFile::maxTime).reversed());
        return MergeBatch.first(all.map(List::of)).stream().map(List::getFirst).toList();
    }

    private Progress stepInBackground(FileReplacer replacer, WalOffset quietBelow)
            throws InterruptedException {
        var schema = replacer.schema();
        var thinning = new RegionThinning(schema, clock.now(), rowsMax(schema));
        var young = thinning.young(replica.data().files());
        var merges =
                firstBatch(
                        List.of(
                                () -> windowPicker(schema).pick(young, quietBelow),
                                () -> overlapPicker(schema).pick(young),
                                () -> periodPicker(schema, thinning).pick(young)));
        if (!merges.isEmpty()) {
            return merge(merges, replacer);
        }
        var obsolete = new ObsoleteRows(replica.region().table(), schema, clock.now());
        var expired = obsolete.pickExpired(replica.data().files());
        if (!expired.isEmpty()) {
            return Progress.of(replacer.purge(expired, obsolete.sieveOfExpired(), new HashSet<>()));
        }
        var task = thinning.pick(replica.data(), quietBelow);
        if (task.isPresent()) {
            return thin(thinning, task.get(), replacer);
        }
        var divisions = new DivisionPicker(schema).pick(young, quietBelow);
        return divisions.isEmpty() ? Progress.DONE : Progress.of(replacer.divide(divisions));
    }

    private static List<List<DataFile>> firstBatch(List<Supplier<List<List<DataFile>>>> pickers) {
        return pickers.stream()
                .map(Supplier::get)
                .filter(batch -> !batch.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private Progress merge(List<List<DataFile>> merges, FileReplacer replacer)
            throws InterruptedException {
        return attempt(merges, replacer.schema(), () -> replacer.merge(merges));
    }

    private Progress thin(RegionThinning thinning, ThinningPicker.Task task, FileReplacer replacer)
            throws InterruptedException {
        return task instanceof ThinningPicker.Task.Rewrite(var files, _)
                ? attempt(List.of(files), replacer.schema(), () -> replacer.thin(thinning, task))
                : Progress.of(replacer.thin(thinning, task));
    }

    /// A method of [FileReplacer].
    private interface Replacement {
        boolean run() throws InterruptedException;
    }

    /// Only the attempt shows how many series the files have together.
    private Progress attempt(
            List<List<DataFile>> merges, TableSchema schema, Replacement replacement)
            throws InterruptedException {
        try {
            return Progress.of(replacement.run());
        } catch (TerraneException.Rejected e) {
            long rows =
                    merges.stream()
                            .mapToLong(files -> files.stream().mapToLong(DataFile::rowCount).sum())
                            .max()
                            .orElseThrow();
            if (e.code() != ErrorCode.TOO_LARGE || rows > rowsMax(schema)) {
                throw e;
            }
            fittingRows = rows / 2;
            fittingUntilNanos = clock.nanosAfter(FITTING_TIME);
            LOG.log(
                    System.Logger.Level.INFO,
                    "merges take fewer rows for a day: region=%s rows=%d cause=%s"
                            .formatted(replica.region(), fittingRows, e.text()));
            return Progress.ADVANCED;
        }
    }

    private long rowsMax(TableSchema schema) {
        return Math.min(
                CompactionPicker.rowsMax(schema),
                clock.passed(fittingUntilNanos) ? Long.MAX_VALUE : fittingRows);
    }

    private CompactionPicker windowPicker(TableSchema schema) {
        return new CompactionPicker(schema.timeIndex().type(), rowsMax(schema));
    }

    private OverlapPicker overlapPicker(TableSchema schema) {
        return new OverlapPicker(schema.timeIndex().type(), rowsMax(schema));
    }

    private PeriodPicker periodPicker(TableSchema schema, RegionThinning thinning) {
        var bounds =
                new PeriodPicker.Bounds(
                        schema.ttl(), thinning.widthMax(), fileBytesMax, rowsMax(schema));
        return new PeriodPicker(schema.timeIndex().type(), bounds, clock.now());
    }

    private Progress stepTowards(Goal goal, FileReplacer replacer) throws InterruptedException {
        var schema = replacer.schema();
        var files =
                replica.data().files().stream()
                        .filter(file -> file.lastOffset().isBelow(goal.upTo()))
                        .toList();
        var expired = CompactionPicker.expired(files, replica.retention(schema));
        if (!expired.isEmpty()) {
            return Progress.of(replacer.replace(expired, List.of()));
        }
        var thinning = new RegionThinning(schema, clock.now(), rowsMax(schema));
        var task = thinning.pickOnRequest(replica.data(), goal.upTo());
        if (task.isPresent()) {
            return thin(thinning, task.get(), replacer);
        }
        var young = new ArrayList<>(thinning.young(replica.data().files()));
        young.retainAll(Set.copyOf(files));
        var periods = periodPicker(schema, thinning);
        var merges =
                firstBatch(
                        List.of(
                                () -> windowPicker(schema).pickAny(young),
                                () -> periods.pickOverlapping(young),
                                () -> overlapPicker(schema).pick(young),
                                () -> periods.pick(young),
                                () -> unmerged(schema, files)));
        if (!merges.isEmpty()) {
            return merge(merges, replacer);
        }
        var divisions = new DivisionPicker(schema).pick(young, goal.upTo());
        return divisions.isEmpty()
                ? purge(goal, files, replacer)
                : Progress.of(replacer.divide(divisions));
    }

    /// What must be merged before the table can change to append mode, if it is about to.
    private static List<List<DataFile>> unmerged(TableSchema schema, List<DataFile> files) {
        return AppendSwitch.isPreparing(schema)
                ? CompactionPicker.pickUnmerged(files).stream().toList()
                : List.of();
    }

    /// The last part of a goal: passes the files through the sieve.
    private Progress purge(Goal goal, List<DataFile> files, FileReplacer replacer)
            throws InterruptedException {
        var schema = replacer.schema();
        sifted.retainAll(
                siftedSchema == schema.version()
                        ? files.stream().map(DataFile::name).collect(Collectors.toSet())
                        : Set.of());
        siftedSchema = schema.version();
        var obsolete = new ObsoleteRows(replica.region().table(), schema, goal.askedAt());
        var expired = obsolete.pickAnyExpired(files);
        if (!expired.isEmpty()) {
            return Progress.of(replacer.purge(expired, obsolete.sieveOfExpired(), new HashSet<>()));
        }
        var unsifted = obsolete.pickUnsifted(files, sifted);
        return unsifted.isEmpty()
                ? Progress.DONE
                : Progress.of(replacer.purge(unsifted, obsolete.sieve(List.of()), sifted));
    }
}
