package terrane.sim.storage;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;
import terrane.sim.net.Network;
import terrane.sim.world.SimProcess;
import terrane.sim.world.WaitPoint;
import terrane.sim.world.World;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The shared storage: all objects, and the faults of the storage.
public final class SimStorage {
    /// The host of the storage, for network cuts.
    public static final String HOST = "storage";

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final long LATE_MAX_NANOS = Duration.ofSeconds(15).toNanos();

    /// The ways in which a create can go wrong.
    public enum Fault {
        /// The create succeeds, but its reply is lost.
        LOST_REPLY,
        /// The reply is "unknown", and the create succeeds or is refused later.
        LATE,
        /// The reply is "unknown", as after a 409, and nothing is created.
        CONFLICT,
        /// The create succeeds, and its own retry is refused.
        REFUSED_BY_OWN_RETRY,
        /// There is no reply in time.
        NO_REPLY
    }

    private final World world;
    private final Network network;
    private final TreeMap<String, byte[]> objects = new TreeMap<>();
    private final Map<String, Instant> storedAt = new HashMap<>();
    private final List<BiConsumer<String, byte[]>> onCreate = new ArrayList<>();
    private final List<Consumer<String>> onDelete = new ArrayList<>();
    private int faultPercent;
    private boolean down;
    private Duration slowness = Duration.ZERO;

    /// The calls under way, by host.
    private final Map<String, Integer> running = new TreeMap<>();

    private long callCount;
    private int concurrentCallsMax;

    public SimStorage(World world, Network network) {
        this.world = world;
        this.network = network;
    }

    /// Makes this percentage of calls fail.
    public void setFaultPercent(int percent) {
        faultPercent = percent;
    }

    public void setDown(boolean now) {
        down = now;
    }

    /// Makes every call take up to that much longer.
    public void setSlowness(Duration by) {
        slowness = by;
    }

    /// Calls the observer with the name and the content of every new object.
    public void onCreate(BiConsumer<String, byte[]> observer) {
        onCreate.add(observer);
    }

    /// Calls the observer with the name of every object just before it is deleted.
    public void onDelete(Consumer<String> observer) {
        onDelete.add(observer);
    }

    /// Returns the content of an object, without delay or fault.
    public Optional<byte[]> content(String name) {
        return Optional.ofNullable(objects.get(name));
    }

    public List<String> names(String prefix) {
        return objects.tailMap(prefix).keySet().stream()
                .takeWhile(name -> name.startsWith(prefix))
                .toList();
    }

    /// Returns how many calls have begun.
    public long callCount() {
        return callCount;
    }

    /// Returns the most calls that one host has had under way at a time.
    public int concurrentCallsMax() {
        return concurrentCallsMax;
    }

    /// When an object was stored.
    Instant modified(String name) {
        return storedAt.getOrDefault(name, now());
    }

    /// By the storage's clock.
    public Instant now() {
        return Instant.EPOCH.plusNanos(world.nowNanos());
    }

    /// Makes a call for `process`. `effect` runs in the middle of the call, if the call reaches the
    /// storage.
    ///
    /// @throws TerraneException.Unavailable if there is no reply in time; `effect` may have run
    void call(SimProcess process, Runnable effect) throws InterruptedException {
        callCount++;
        var host = process.host();
        concurrentCallsMax = Math.max(concurrentCallsMax, running.merge(host, 1, Integer::sum));
        try {
            awaitCall(process, effect);
        } finally {
            running.merge(host, -1, Integer::sum);
        }
    }

    private void awaitCall(SimProcess process, Runnable effect) throws InterruptedException {
        boolean faulty = world.random().percent(faultPercent);
        var answered = new WaitPoint();
        long there = delayNanos();
        BooleanSupplier reached =
                () ->
                        !down
                                && network.reaches(process.host(), HOST)
                                && (!faulty || chanceOfEffect());
        world.after(
                there,
                () -> {
                    if (reached.getAsBoolean()) {
                        effect.run();
                        if (!faulty && network.reaches(HOST, process.host())) {
                            world.after(delayNanos(), answered::wake);
                        }
                    }
                });
        if (!process.clock().await(answered, REPLY_TIMEOUT)) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE, "storage does not answer");
        }
    }

    private boolean chanceOfEffect() {
        return world.random().percent(50);
    }

    ObjectStore.CreateResult create(SimProcess process, String name, byte[] content)
            throws InterruptedException {
        if (world.random().percent(faultPercent)) {
            var fault = world.random().pick(List.of(Fault.values()));
            if (fault != Fault.NO_REPLY) {
                return faulty(process, fault, name, content);
            }
        }
        var result = new ArrayList<ObjectStore.CreateResult>();
        try {
            call(process, () -> result.add(createNow(name, content)));
        } catch (TerraneException.Unavailable e) {
            return ObjectStore.CreateResult.UNKNOWN;
        }
        return result.getFirst();
    }

    private ObjectStore.CreateResult faulty(
            SimProcess process, Fault fault, String name, byte[] content)
            throws InterruptedException {
        process.clock().sleep(Duration.ofNanos(delayNanos()));
        return switch (fault) {
            case LOST_REPLY -> {
                createNow(name, content);
                yield ObjectStore.CreateResult.UNKNOWN;
            }
            case LATE -> {
                world.after(
                        world.random().between(0, LATE_MAX_NANOS), () -> createNow(name, content));
                yield ObjectStore.CreateResult.UNKNOWN;
            }
            case REFUSED_BY_OWN_RETRY -> {
                createNow(name, content);
                yield ObjectStore.CreateResult.REFUSED;
            }
            case CONFLICT, NO_REPLY -> ObjectStore.CreateResult.UNKNOWN;
        };
    }

    ObjectStore.CreateResult createNow(String name, byte[] content) {
        world.trace().add(content);
        if (objects.putIfAbsent(name, content.clone()) != null) {
            return ObjectStore.CreateResult.REFUSED;
        }
        storedAt.put(name, now());
        onCreate.forEach(observer -> observer.accept(name, content));
        return ObjectStore.CreateResult.CREATED;
    }

    void put(String name, byte[] content) {
        objects.put(name, content);
        storedAt.put(name, now());
    }

    void deleteNow(String name) {
        if (objects.containsKey(name)) {
            onDelete.forEach(observer -> observer.accept(name));
        }
        objects.remove(name);
        storedAt.remove(name);
    }

    private long delayNanos() {
        long slow = slowness.isZero() ? 0 : world.random().between(0, slowness.toNanos());
        return network.delayNanos() + world.random().between(200_000, 3_000_000) + slow;
    }
}
