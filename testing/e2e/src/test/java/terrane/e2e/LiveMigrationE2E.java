package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;

/// The four regions of two tables move again and again between datanodes. Eight writers and two
/// readers notice nothing but higher latency.
class LiveMigrationE2E {
    private static final int MIGRATIONS = Boolean.getBoolean("terrane.soak") ? 25 : 12;

    @Test
    @Tag("soak")
    void regionsMoveUnderLoadOverALocalFolder() throws Exception {
        moveUnderLoad("live-local", new StorageChoice.LocalFolder());
    }

    @Test
    void regionsMoveUnderLoadOverS3() throws Exception {
        var server = new S3Process(TestCluster.emptyFolder("live-s3-server"));
        try {
            moveUnderLoad("live-s3", new StorageChoice.S3(server.config("cluster/")));
        } finally {
            server.kill();
        }
    }

    private static void moveUnderLoad(String name, StorageChoice storage) throws Exception {
        try (var cluster = TestCluster.start(name, storage);
                var load = Load.start(cluster, name)) {
            var procedures = new Mover(cluster).move(MIGRATIONS);

            var result = load.finishAndCheck();
            assertThat(result.unknownRows()).isZero();
            assertThat(result.reads()).as("reads").isGreaterThan(100);
            assertThat(procedures)
                    .as("certificates")
                    .allMatch(each -> each.path("certificate").path("agreed").asBoolean(false));
        }
    }
}
