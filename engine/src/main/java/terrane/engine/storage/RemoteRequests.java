package terrane.engine.storage;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.engine.storage.ObjectStore.CreateResult;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Runs the requests of a store that is reached by HTTP, a limited number at a time, and turns
/// whatever its client library throws into the outcomes that [ObjectStore] promises.
final class RemoteRequests {
    /// One node runs at most this many requests at a time: 64 for the fetches of queries, and 32
    /// for flushes, compactions and manifests.
    static final int REQUESTS_MAX = 96;

    /// So many ranges may share the network, and each then takes as long as all together.
    static final long RANGES_AT_ONCE = 32;

    /// Hundreds of regions repeat a denied request several times a second.
    private static final Duration DENIAL_LOG_INTERVAL = Duration.ofSeconds(30);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    private static final int NOT_IMPLEMENTED = 501;
    private static final System.Logger LOG = System.getLogger(RemoteRequests.class.getName());

    /// Reads the exceptions of one client library.
    interface Dialect {
        /// The HTTP status; empty if the store has not replied.
        OptionalInt status(RuntimeException e);

        /// What the store or the library says, in one line and without secrets.
        String reason(RuntimeException e);

        /// Whether the exception reports that the calling thread was interrupted.
        boolean isInterrupt(RuntimeException e);
    }

    /// Uses one connection at a time.
    @FunctionalInterface
    interface Call<T> {
        /// @throws IOException if a local file cannot be used
        T send() throws IOException, InterruptedException;
    }

    /// Callers wait here and not in the library's pool of connections. There the wait would count
    /// against the timeout of an attempt, and a create that was never sent would look unknown.
    private final BlockingQueue<Boolean> permits =
            new ArrayBlockingQueue<>(REQUESTS_MAX, true, Collections.nCopies(REQUESTS_MAX, true));

    /// For each kind of request, when its denial may be logged again.
    private final Map<String, Long> nextLogNanos = new HashMap<>();

    private final Dialect dialect;
    private final StoreUse use;
    private final String place;
    private final Duration timeout;
    private final Clock clock;

    /// @param place stands before an object's name in messages: `bucket=b object=prefix/`
    /// @param timeout how long a request waits for its turn
    RemoteRequests(Dialect dialect, StoreUse use, String place, Duration timeout, Clock clock) {
        this.use = use;
        this.dialect = dialect;
        this.place = place;
        this.timeout = timeout;
        this.clock = clock;
    }

    /// @param what a verb, for messages
    /// @throws TerraneException.Unavailable for every failure of the store or the library
    <T> T run(String what, String name, Call<T> request) throws InterruptedException {
        if (clock.poll(permits, timeout) == null) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "object store cannot %s, because it is slow with %d earlier requests: %s%s",
                    what,
                    REQUESTS_MAX,
                    place,
                    name);
        }
        try {
            return request.send();
        } catch (TerraneException e) {
            throw e;
        } catch (RuntimeException e) {
            // Not only the library's own type: its pool throws CancellationException when a
            // timeout ends a request, and IllegalStateException when it is closed.
            throw failed(what, name, e);
        } catch (IOException e) {
            DurableFiles.rethrowInterrupt(e);
            throw new TerraneException.Unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "local file cannot be used for %s: object=%s error=%s".formatted(what, name, e),
                    RETRY_DELAY,
                    e);
        } finally {
            permits.add(true);
        }
    }

    /// Runs a PUT with `If-None-Match: *`, which the library must not repeat by itself.
    CreateResult create(String name, Call<CreateResult> put) throws InterruptedException {
        return run(
                "create",
                name,
                () -> {
                    try {
                        return put.send();
                    } catch (RuntimeException e) {
                        return resultOf(name, e);
                    }
                });
    }

    private CreateResult resultOf(String name, RuntimeException e) throws InterruptedException {
        rethrowInterrupt(e);
        int status = dialect.status(e).orElse(0);
        if (status == 412) {
            return CreateResult.REFUSED;
        }
        if (status == NOT_IMPLEMENTED) {
            throw denied(
                    ErrorCode.STORAGE_UNFIT,
                    "create",
                    "use a store that supports If-None-Match: * on PUT, and the encryption and"
                            + " checksums that are asked for",
                    name,
                    e);
        }
        if (status == 429 || isDenial(status)) {
            throw failed("create", name, e);
        }
        // After an error of its own the server may have stored the object. AWS sends 409 while
        // another create of the name is in progress.
        LOG.log(
                status == 409 ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                "store did not say whether it created an object: object={0} error={1}",
                name,
                dialect.reason(e));
        return CreateResult.UNKNOWN;
    }

    /// Timeouts, conflicts and throttling pass by themselves.
    private static boolean isDenial(int status) {
        return status >= 300 && status < 500 && status != 408 && status != 409 && status != 429;
    }

    private TerraneException failed(String what, String name, RuntimeException e)
            throws InterruptedException {
        rethrowInterrupt(e);
        if (isDenial(dialect.status(e).orElse(0))) {
            return denied(what, name, e);
        }
        return new TerraneException.Unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "object store cannot %s: %s%s error=%s"
                        .formatted(what, place, name, dialect.reason(e)),
                RETRY_DELAY,
                e);
    }

    /// Reports a request that has had no effect, and that fails until an operator acts.
    TerraneException denied(String what, String name, RuntimeException e)
            throws InterruptedException {
        rethrowInterrupt(e);
        return denied(
                ErrorCode.STORAGE_UNAVAILABLE,
                what,
                use == StoreUse.CLUSTER
                        ? "check the credentials, their permissions and the settings storage.*"
                        : "check the credentials and their permissions",
                name,
                e);
    }

    /// Logs as well as throws, because most callers repeat an unavailable request in silence.
    private TerraneException denied(
            ErrorCode code, String what, String advice, String name, RuntimeException e) {
        var message =
                "object store cannot %s, the request is denied; %s: %s%s error=%s"
                        .formatted(what, advice, place, name, dialect.reason(e));
        if (use == StoreUse.CLUSTER && isTimeToLog(what)) {
            LOG.log(System.Logger.Level.WARNING, "{0} ({1})", message, code.text());
        }
        return new TerraneException.Unavailable(
                code, message, RETRY_DELAY, new StorageDeniedException(e));
    }

    private synchronized boolean isTimeToLog(String what) {
        var next = nextLogNanos.get(what);
        if (next != null && !clock.passed(next)) {
            return false;
        }
        nextLogNanos.put(what, clock.nanosAfter(DENIAL_LOG_INTERVAL));
        return true;
    }

    private void rethrowInterrupt(RuntimeException e) throws InterruptedException {
        // The new exception reports the interrupt; the flag would report it a second time.
        if (Thread.interrupted() || dialect.isInterrupt(e)) {
            var interrupted = new InterruptedException("interrupted during a request to a store");
            interrupted.initCause(e);
            throw interrupted;
        }
    }
}
