package terrane.sim.mutation;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.catalog.RegionRecord;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.time.Clock;
import terrane.core.wal.ReplayRule;
import terrane.core.wal.ReplayRule.Verdict;
import terrane.core.wal.WalRecord;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.manifest.ManifestWriteResult;
import terrane.engine.region.RegionData;
import terrane.wire.message.Instruction;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The methods that woven code calls in place of a check. Parameters are of type `Object` where the
/// real type is not visible here. The last argument is the object whose method contains the call.
@SuppressWarnings({"unused", "unchecked", "TypeParameterUnusedInFormals"}) // from bytecode only
public final class Substitutes {
    private static final ThreadLocal<Boolean> HELD = ThreadLocal.withInitial(() -> false);

    private static final Map<RegionId, Epoch> FENCED = new HashMap<>();

    private static final Set<WalOffset> SKIPPED = new HashSet<>();

    /// By region, epoch, dictionary and tag: the number under which a series was first sent.
    private static final Map<List<Object>, Integer> SENT_NUMBERS = new HashMap<>();

    private Substitutes() {}

    /// Clears all state before the next run.
    static void forget() {
        FENCED.clear();
        SKIPPED.clear();
        SENT_NUMBERS.clear();
    }

    /// Names a series by its number as soon as its definition is sent.
    public static Object numbersOfSent(
            Object data, Object epoch, long dictionary, Object batch, Object numberer) {
        var region = ((RegionData) data).manifest().region();
        var host = ((PackedBatch) batch).tags().getFirst();
        int next = (Integer) field(numberer, "nextNumber");
        int[] numbers = new int[host.codes().length];
        for (int i = 0; i < numbers.length; i++) {
            var value = Arrays.toString(host.values()[host.codes()[i] - 1]);
            var sent = SENT_NUMBERS.putIfAbsent(List.of(region, epoch, dictionary, value), next);
            numbers[i] = sent == null ? NumberedBatch.UNDEFINED : sent;
            next += sent == null ? 1 : 0;
        }
        return numbers;
    }

    /// Gives the numbers of a dictionary again.
    public static long sameDictionary(long dictionary, Object numberer) {
        return dictionary;
    }

    /// Applies a landed record only if its leader may acknowledge it.
    public static Object applyIfHeld(
            Object data, Object offset, Object record, Object batch, Object writer) {
        var what = (WalRecord) record;
        var leases = (LeaseTable) call(field(writer, "dependencies"), "leases");
        boolean may =
                !(what instanceof WalRecord.Rows)
                        || leases.isHeld(what.header().region(), what.header().epoch());
        return may
                ? ((RegionData) data).apply((WalOffset) offset, what, (Optional<PackedBatch>) batch)
                : Verdict.IGNORE;
    }

    /// Treats a failed append as one that did not take place.
    public static void onlyIfTailFailed(Object state, Object reason, Object worker) {
        if (!((String) reason).startsWith("an append")) {
            run(state, "giveUp", reason);
        }
    }

    /// Starts replay without an epoch.
    public static Object noEpoch(Object manifest, Object replica) {
        return Epoch.NONE;
    }

    /// Applies rows of every epoch.
    public static Object rowsCount(Object rule, Object record, Object replica) {
        return record instanceof WalRecord.Rows
                ? Verdict.APPLY
                : ((ReplayRule) rule).verdict((WalRecord) record);
    }

    /// Accepts a fence also after a higher one.
    public static Object fencesCount(Object rule, Object record, Object replica) {
        return record instanceof WalRecord.Fence
                ? Verdict.FENCE
                : ((ReplayRule) rule).verdict((WalRecord) record);
    }

    /// The state after such a fence; see [#fencesCount].
    public static Object afterFence(Object rule, Object record, Object replica) {
        return record instanceof WalRecord.Fence fence
                ? new ReplayRule(fence.header().epoch())
                : ((ReplayRule) rule).next((WalRecord) record);
    }

    /// Uses the latest manifest without claiming it. Only the first version of a region is still
    /// created.
    public static Object latest(
            Object manifests,
            Object epoch,
            Object incarnation,
            Object initial,
            Object change,
            Object source)
            throws InterruptedException {
        var store = (ManifestStore) manifests;
        var latest = store.latest();
        return latest.isPresent()
                ? new ManifestWriteResult.Created(latest.get())
                : store.claim(
                        (Epoch) epoch,
                        (Incarnation) incarnation,
                        (ManifestStore.InitialManifest) initial,
                        (UnaryOperator<Manifest>) change);
    }

    /// Fences before it claims. The fence cannot name the version of the claim, which is not known
    /// yet. The region's first manifest must exist before.
    public static Object fenceAndClaim(
            Object opener, Object manifests, Object instruction, Object repartition, Object handler)
            throws InterruptedException {
        var claim = (Instruction.Claim) instruction;
        if (((ManifestStore) manifests).latest().isPresent()) {
            var producer = call(field(handler, "walClients"), "producer", claim.wal());
            try {
                run(opener, "fence", producer, claim.region(), claim.epoch(), 0L);
            } catch (TerraneException.Uncertain e) {
                ((LeaseTable) field(handler, "leases")).finish(claim.region(), claim.epoch());
                throw e;
            }
            FENCED.put(claim.region(), claim.epoch());
        }
        return call(opener, "claim", manifests, claim, repartition);
    }

    /// Does not fence a second time; see [#fenceAndClaim].
    public static void fenceUnlessDone(
            Object opener,
            Object producer,
            Object region,
            Object epoch,
            long version,
            Object handler) {
        if (!epoch.equals(FENCED.get((RegionId) region))) {
            run(opener, "fence", producer, region, epoch, version);
        }
    }

    /// A fence without a manifest version matches the version that is loaded.
    public static long anyVersion(Object fence, Object state) {
        long named = ((WalRecord.Fence) fence).manifestVersion();
        return named == 0 ? ((RegionData) field(state, "data")).manifest().version() : named;
    }

    /// Counts a lease from when the reply came.
    public static void answeredNow(
            Object table, Object draft, Object answer, long sent, Object lease, Object heartbeats) {
        var clock = (Clock) field(heartbeats, "clock");
        run(table, "applyReply", draft, answer, clock.nanos(), lease);
    }

    public static Object noTime(Object terms, Object ledger) {
        return Duration.ZERO;
    }

    /// Treats all incarnations of a peer as one node.
    public static boolean samePeer(Object node, Object other) {
        return other instanceof Node that && that.peer().equals(((Node) node).peer());
    }

    public static int peersHash(Object node) {
        return ((Node) node).peer().hashCode();
    }

    /// Ignores pins when it prunes the log.
    public static Object flushedOnly(Object pin, Object flushed) {
        return flushed;
    }

    /// Decides a held write; the product calls [#unknownIfHeld] meanwhile.
    public static Object asHeld(Object door, Object entrant, Object write) {
        HELD.set(true);
        try {
            return ((Function<Object, Object>) door).apply(entrant);
        } finally {
            HELD.remove();
        }
    }

    /// Does not look up the idempotency key of a held write.
    public static Object unknownIfHeld(Object writer, Object key, Object request, Object self) {
        return HELD.get() ? Optional.empty() : call(writer, "findEarlierAttempt", key, request);
    }

    /// Serves reads while the fence is in flight.
    public static void awaitReadable(Object state, Object epoch, Object replica) {
        if (!isIn("HandingOver", call(state, "role"), epoch)) {
            run(state, "awaitLeader", epoch);
        }
    }

    /// See [#awaitReadable].
    public static void checkReadable(Object state, Object epoch, Object replica) {
        if (!isIn("HandingOver", call(state, "role"), epoch)) {
            run(state, "checkServing", epoch);
        }
    }

    /// Skips an unreadable record.
    public static void onReadableRecord(Object worker, Object entry, Object self) {
        try {
            run(worker, "onRecord", entry);
        } catch (TerraneException.Corrupt e) {
            // The replica does not stop.
        }
    }

    /// Keeps the records that an operator gives up in memory instead of in the manifest.
    public static Object rememberSkips(Object change, Object latest, Object store) {
        var before = (Manifest) latest;
        SKIPPED.addAll(((UnaryOperator<Manifest>) change).apply(before).skipped());
        return before;
    }

    /// Looks there; see [#rememberSkips].
    public static boolean isRemembered(Object skipped, Object offset, Object thread) {
        return SKIPPED.contains((WalOffset) offset);
    }

    /// Keeps the files that a TRUNCATE has emptied.
    public static Object filesOfManifest(Object data, Object scheduler) {
        return ((RegionData) data).manifest().files();
    }

    /// Treats all rows as if the table had no `ttl`.
    public static long never(Object retention) {
        return Long.MIN_VALUE;
    }

    /// Drops a file as soon as its oldest row has expired.
    public static long oldestTime(Object file) {
        return ((Manifest.DataFile) file).minTime();
    }

    /// Cleans up as if there were no snapshots.
    public static Object noHolds(Object manifest, Object cleaner) {
        return List.of();
    }

    /// Goes on with the epoch that the copy of the catalog knows.
    public static Object lastEpoch(Object changes, Object region, Object era) {
        return ((RegionRecord) region).lastEpoch();
    }

    /// Goes on with the table id that the copy of the catalog knows; with [#withoutGap].
    public static Object firstOf(Object ids, Object changes) {
        return ((List<Object>) ids).getFirst();
    }

    /// Takes away what the product adds.
    public static int withoutGap(Object id, Object changes) {
        return ((TableId) id).value() - (1 << 20);
    }

    /// Takes the schemas of the manifests for the latest ones.
    public static Object noSchemas(Object logs, Object manifests, Object recovery) {
        return Map.of();
    }

    /// Lets a topic that replaces a lost one begin at offset 0.
    public static Object zeroOffset(Object partition) {
        return WalOffset.ZERO;
    }

    /// Takes no schema for newer than another.
    public static int noVersion(Object schema) {
        return 0;
    }

    /// Takes every version of a manifest for a flush.
    public static int sameIndex(Object history, int index) {
        return index;
    }

    /// Reads the rows of siblings too.
    public static Object noCondition(Object view, Object times) {
        return Optional.empty();
    }

    /// Takes every inherited file for whole.
    public static long noFiles(Object report, Object gatherer) {
        return 0;
    }

    /// Begins a child wherever its log ends.
    public static Object anyEnd(
            Object opener, long last, Object region, Object partition, Object same) {
        return call(opener, "endAbove", -1L, region, partition);
    }

    /// Lets the oldest inherited file win.
    public static Object reversedVersions(Object files) {
        int count = ((List<?>) files).size();
        return IntStream.range(0, count).map(i -> count - i).toArray();
    }

    /// Knows no key of an ancestor.
    public static Object noShares(Object keys, Object key) {
        return List.of();
    }

    /// Takes the key of an ancestor for all rows of a batch.
    public static Object nothingOutside(Object shares, Object batch, Object schema) {
        return Optional.empty();
    }

    /// Chooses the region of a batch by the time.
    public static long anyPoint(Object key, Object inserter) {
        return Long.reverse((long) call(call(inserter, "deadline"), "nanos"));
    }

    /// Numbers the batches of each region from 0.
    public static Object sameBatch(Object batch, int number, Object inserter) {
        return batch;
    }

    private static boolean isIn(String name, Object role, Object epoch) {
        return role.getClass().getSimpleName().equals(name) && epoch.equals(call(role, "epoch"));
    }

    private static Object field(Object of, String name) {
        try {
            var field = of.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("no field " + name + " in " + of.getClass(), e);
        }
    }

    private static Object call(Object of, String method, Object... arguments) {
        return Objects.requireNonNull(run(of, method, arguments));
    }

    private static @Nullable Object run(Object of, String method, Object... arguments) {
        var found =
                Arrays.stream(of.getClass().getDeclaredMethods())
                        .filter(each -> each.getName().equals(method) && !each.isBridge())
                        .filter(each -> each.getParameterCount() == arguments.length)
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException("no method " + method));
        found.setAccessible(true);
        try {
            return found.invoke(of, arguments);
        } catch (InvocationTargetException e) {
            throw Substitutes.<RuntimeException>asItIs(e.getTargetException());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Rethrows what a call of the product threw, checked or not.
    private static <E extends Throwable> E asItIs(Throwable thrown) throws E {
        throw (E) thrown;
    }
}
