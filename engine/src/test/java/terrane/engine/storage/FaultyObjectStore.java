package terrane.engine.storage;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// Wraps a store and injects faults, at random from a seed or as scripted by a test. For one
/// thread.
public final class FaultyObjectStore implements ObjectStore {
    public enum Fault {
        NONE,
        /// The store creates the object; its reply is lost.
        LOST_REPLY,
        /// The reply is UNKNOWN; the create takes place later, or is refused then.
        LATE,
        /// The reply is UNKNOWN, as after a 409, and nothing is created.
        CONFLICT,
        /// The store does not reply, and nothing is created.
        UNAVAILABLE
    }

    private final ObjectStore inner;
    private final SplittableRandom random;
    private final int percent;
    private final Deque<Fault> script = new ArrayDeque<>();
    private final List<Runnable> late = new ArrayList<>();
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private boolean isDenying;

    /// @param percent of the calls that fail
    public FaultyObjectStore(ObjectStore inner, long seed, int percent) {
        this.inner = inner;
        this.random = new SplittableRandom(seed);
        this.percent = percent;
    }

    /// Scripts the faults of the next creates, in order.
    public void failNext(Fault... faults) {
        script.addAll(List.of(faults));
    }

    /// Denies the creates that follow the scripted ones, as a store without the permission does.
    public void setDenying(boolean denying) {
        isDenying = denying;
    }

    public void clearScript() {
        script.clear();
    }

    /// Carries out the creates that are late.
    public void deliverLate() {
        late.forEach(Runnable::run);
        late.clear();
    }

    public Map<Fault, Integer> injected() {
        return injected;
    }

    private Fault draw() {
        var fault = Fault.NONE;
        if (!script.isEmpty()) {
            fault = script.remove();
        } else if (random.nextInt(100) < percent) {
            fault = Fault.values()[random.nextInt(1, Fault.values().length)];
        }
        injected.merge(fault, 1, Integer::sum);
        return fault;
    }

    @Override
    public CreateResult create(String name, byte[] content) throws InterruptedException {
        if (isDenying && script.isEmpty()) {
            throw new TerraneException.Unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "denied by the test",
                    Duration.ZERO,
                    new StorageDeniedException(unavailable()));
        }
        if (percent > 0 && !late.isEmpty() && random.nextInt(3) == 0) {
            late.remove(random.nextInt(late.size())).run();
        }
        return switch (draw()) {
            case NONE -> inner.create(name, content);
            case LOST_REPLY -> {
                inner.create(name, content);
                yield CreateResult.UNKNOWN;
            }
            case LATE -> {
                late.add(() -> createQuietly(name, content));
                yield CreateResult.UNKNOWN;
            }
            case CONFLICT -> CreateResult.UNKNOWN;
            case UNAVAILABLE -> throw unavailable();
        };
    }

    private void createQuietly(String name, byte[] content) {
        try {
            inner.create(name, content);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void maybeFail() {
        if (script.isEmpty() && random.nextInt(100) < percent) {
            throw unavailable();
        }
    }

    private static TerraneException.Unavailable unavailable() {
        return TerraneException.unavailable(ErrorCode.STORAGE_UNAVAILABLE, "injected by the test");
    }

    @Override
    public void upload(String name, Path file) throws InterruptedException {
        maybeFail();
        inner.upload(name, file);
    }

    @Override
    public boolean copy(String name, String copy) throws InterruptedException {
        maybeFail();
        return inner.copy(name, copy);
    }

    @Override
    public Optional<byte[]> read(String name) throws InterruptedException {
        maybeFail();
        return inner.read(name);
    }

    @Override
    public Optional<byte[]> read(String name, long position, int length)
            throws InterruptedException {
        maybeFail();
        return inner.read(name, position, length);
    }

    @Override
    public boolean download(String name, Path file) throws InterruptedException {
        maybeFail();
        return inner.download(name, file);
    }

    @Override
    public List<ObjectInfo> list(String prefix) throws InterruptedException {
        maybeFail();
        return inner.list(prefix);
    }

    @Override
    public void delete(String name) throws InterruptedException {
        maybeFail();
        inner.delete(name);
    }

    @Override
    public void close() {
        inner.close();
    }
}
