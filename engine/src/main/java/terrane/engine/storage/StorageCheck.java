package terrane.engine.storage;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore.CreateResult;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Checks that a store does what the safety of manifests rests on, and that it still replies.
///
/// All nodes use one object for this and never delete it. So nothing piles up, not even in a bucket
/// that keeps versions, and any number of nodes may check at once.
public final class StorageCheck {
    /// The only object that the checks create.
    public static final String OBJECT = "probe/create-only";

    /// Two creates decide. The others are for unknown outcomes, as when nodes start together.
    private static final int CREATES_MAX = 5;

    private StorageCheck() {}

    /// Checks that the store refuses to create an object a second time, and that it shows the
    /// object to reads and listings. Takes three requests, and one more in a new store.
    ///
    /// @throws TerraneException.Rejected with STORAGE_UNFIT if the store must not be used
    /// @throws TerraneException.Unavailable if the store does not reply or denies a request; the
    ///   caller may check again
    public static void checkFitness(ObjectStore store, Randomness randomness)
            throws InterruptedException {
        boolean hasCreated = false;
        for (int i = 0; i < CREATES_MAX; i++) {
            byte[] content = randomness.nextUuid().toString().getBytes(StandardCharsets.UTF_8);
            var result = create(store, content);
            if (result == CreateResult.REFUSED) {
                checkUnchanged(store, content);
                return;
            }
            if (result == CreateResult.CREATED) {
                if (hasCreated) {
                    throw unfit("has overwritten an object that it was told only to create");
                }
                hasCreated = true;
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "shared storage does not say whether it creates an object; check that it runs, and"
                        + " the settings storage.*: object=%s",
                OBJECT);
    }

    /// Checks with one small read that the store replies and accepts the credentials. Writes
    /// nothing.
    ///
    /// @throws TerraneException.Unavailable with the reason, if it does not
    public static void checkAccess(ObjectStore store) throws InterruptedException {
        var _ = store.read(OBJECT);
    }

    private static CreateResult create(ObjectStore store, byte[] content)
            throws InterruptedException {
        try {
            return store.create(OBJECT, content);
        } catch (TerraneException.Unavailable e) {
            if (e.code() == ErrorCode.STORAGE_UNFIT) {
                throw new TerraneException.Rejected(e.code(), e.text(), e);
            }
            throw e;
        }
    }

    private static void checkUnchanged(ObjectStore store, byte[] refused)
            throws InterruptedException {
        var stored = store.read(OBJECT);
        if (stored.isEmpty()) {
            throw unfit("says that an object exists, and does not show it to a read");
        }
        if (Arrays.equals(stored.get(), refused)) {
            throw unfit("has stored an object although it refused to create it");
        }
        if (store.list("probe/").stream().noneMatch(object -> object.name().equals(OBJECT))) {
            throw unfit("does not list an object that exists");
        }
    }

    private static TerraneException unfit(String fault) {
        return TerraneException.rejected(
                ErrorCode.STORAGE_UNFIT,
                "shared storage %s, so two leaders could write the same manifest and rows would be"
                        + " lost; use a store that honours If-None-Match: * on PUT and shows new"
                        + " objects at once, and no proxy that drops the header: object=%s",
                fault,
                OBJECT);
    }
}
