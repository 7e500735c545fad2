package terrane.datanode;

import terrane.core.Randomness;
import terrane.core.time.Clock;
import terrane.engine.recovery.GenerationWal;
import terrane.engine.storage.ObjectStore;
import terrane.engine.wal.Wal;
import terrane.wire.Transport;

/// What a datanode uses of the rest of the world, each behind an interface. The caller creates and
/// closes them.
///
/// @param wal with Kafka's offsets; [#wal] returns it with Terrane's
/// @param store the storage that all datanodes share
public record DatanodeDependencies(
        Transport transport,
        Wal wal,
        ObjectStore store,
        Clock clock,
        Randomness randomness,
        HostPlatform platform) {
    public DatanodeDependencies {
        wal = GenerationWal.of(wal);
    }
}
