package terrane.cli.role;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Randomness;
import terrane.engine.storage.LocalObjectStore;
import terrane.engine.storage.ObjectStore.ObjectInfo;
import terrane.engine.storage.StorageCheck;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

class ObjectStoreProbeTest {
    @TempDir Path folder;

    @Test
    void onlyTheProbesOfTheLatestLeadersStay() throws Exception {
        try (var store = new LocalObjectStore(folder, Randomness.system())) {
            for (int i = 10; i < 30; i++) {
                var name = i == 10 ? StorageCheck.OBJECT : "probe/" + i;
                store.create(name, new byte[1]);
                Files.setLastModifiedTime(folder.resolve(name), FileTime.fromMillis(i * 1000L));
            }
            new ObjectStoreProbe(store, Randomness.system()).deleteOlder("probe/11");
            assertThat(store.list(""))
                    .extracting(ObjectInfo::name)
                    .hasSize(ObjectStoreProbe.OBJECTS_KEPT + 1)
                    .contains(StorageCheck.OBJECT, "probe/11", "probe/23", "probe/29");
        }
    }
}
