package terrane.cli.local;

import terrane.cli.config.SettingKey;
import terrane.cli.role.SharedResources;
import terrane.cli.upgrade.StoredFormat;
import terrane.engine.manifest.StorageOwnership;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;
import terrane.metasrv.raft.FolderLevel;
import terrane.metasrv.raft.MemberFolder;

import java.nio.file.Path;
import java.util.stream.IntStream;

/// Refuses a data folder that must not be opened as it is, before any node has changed it. The
/// nodes check the same, but the broker would be running by then.
final class StoredStateCheck {
    private StoredStateCheck() {}

    /// @throws terrane.core.TerraneException.Rejected with what to do
    static void run(Path folder, ClusterShape shape, NodeSettings settings)
            throws InterruptedException {
        var metasrvFolders =
                IntStream.range(0, shape.metasrvs())
                        .mapToObj(i -> settings.metasrv(i).folder(SettingKey.METASRV_FOLDER))
                        .toList();
        for (var each : metasrvFolders) {
            var _ = FolderLevel.read(each);
            StoredFormat.of(each).checkOpenable("the folder " + folder, "--data " + folder);
        }
        try (var store = ObjectStore.open(SharedResources.storage(settings.metasrv(0)))) {
            var mark = StorageMark.read(store);
            if (mark.isPresent()) {
                mark.get().level().checkKnown("the cluster in " + folder);
            } else {
                StoredFormat.of(store).checkOpenable("the folder " + folder, "--data " + folder);
            }
            if (metasrvFolders.stream().noneMatch(MemberFolder::hasRaftFiles)) {
                StorageOwnership.checkUnused(store);
            }
        }
    }
}
