package terrane.cli.role;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Threads;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.ObjectStore.CreateResult;
import terrane.engine.storage.ObjectStore.ObjectInfo;
import terrane.engine.storage.StorageCheck;
import terrane.metasrv.heartbeat.StorageProbe;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/// Writes small objects to the shared storage, under `probe/`. A datanode proves that it uses the
/// same storage by reading one of them. Deletes those of earlier leaders.
public final class ObjectStoreProbe implements StorageProbe {
    /// A deposed leader may write after its successor, whose object must stay.
    static final int OBJECTS_KEPT = 8;

    private static final String FOLDER = "probe/";
    private static final System.Logger LOG = System.getLogger(ObjectStoreProbe.class.getName());

    private final ObjectStore store;
    private final Randomness randomness;

    public ObjectStoreProbe(ObjectStore store, Randomness randomness) {
        this.store = store;
        this.randomness = randomness;
    }

    @Override
    public String write(String nonce) throws InterruptedException {
        // The name does not contain the nonce: a datanode must read the object to know it.
        var name = FOLDER + randomness.nextUuid();
        var created = store.create(name, nonce.getBytes(StandardCharsets.UTF_8));
        if (created != CreateResult.CREATED) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "cannot write to the shared storage; check storage.*: name=%s outcome=%s",
                    name,
                    created);
        }
        // In the background: datanodes wait for this call with their leases running out.
        Threads.virtual("probe-cleaner", () -> deleteOlderQuietly(name));
        return name;
    }

    private void deleteOlderQuietly(String own) {
        try {
            deleteOlder(own);
        } catch (TerraneException e) {
            LOG.log(System.Logger.Level.DEBUG, "old probes are left to the next leader", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void deleteOlder(String own) throws InterruptedException {
        var old =
                store.list(FOLDER).stream()
                        .sorted(Comparator.comparing(ObjectInfo::modified).reversed())
                        .map(ObjectInfo::name)
                        .filter(name -> !name.equals(own) && !name.equals(StorageCheck.OBJECT))
                        .skip(OBJECTS_KEPT - 1)
                        .toList();
        for (var name : old) {
            store.delete(name);
        }
    }
}
