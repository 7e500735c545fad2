package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.e2e.cluster.Child;
import terrane.e2e.cluster.Ports;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;
import terrane.e2e.release.Release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Gives the processes of one cluster the shared storage of another: one that has its mark, and one
/// that a release without marks has written. Each process ends with the reason, and nothing on the
/// storage changes.
class ForeignStorageE2E {
    @Test
    void noProcessFoundsOrJoinsOnTheStorageOfAnotherCluster() throws Exception {
        var unmarked = Release.of(2).unpack("foreign-unmarked").resolve("storage");
        var marked = Release.of(2).unpack("foreign-marked").resolve("storage");
        var mark = Files.createDirectory(marked.resolve("cluster")).resolve("id");
        Files.writeString(mark, UUID.randomUUID() + "\n");
        var before = List.of(content(unmarked), content(marked));
        var folder = TestCluster.emptyFolder("foreign-storage");
        var data = folder.resolve("data");

        List<String> own;
        try (var up = UpProcess.start(data, "--metasrvs", "1", "--datanodes", "1")) {
            up.sql("CREATE TABLE own (ts TIMESTAMP TIME INDEX); INSERT INTO own VALUES (1)");
            var kafka = "kafka.bootstrap.servers=" + up.address(9192);
            own = List.of(kafka, members(up.port(3001), up.port(3002), up.port(3003)));
            for (var storage : List.of(unmarked, marked, data.resolve("storage"))) {
                assertThat(foundCluster(folder, kafka, storage))
                        .contains(ErrorCode.CATALOG_LOST.text(), "terrane recover catalog");
            }
            for (var storage : List.of(unmarked, marked)) {
                assertThat(joinAsDatanode(folder, own, storage))
                        .containsAnyOf(
                                ErrorCode.FOREIGN_STORAGE.text(),
                                "does not see the cluster's shared storage");
            }
            assertThat(up.sql("SELECT count(*) FROM own")).contains("[[1]]");
        }
        for (var storage : List.of(unmarked, marked)) {
            var metasrv = "metasrv.folder=" + data.resolve("metasrv-0");
            assertThat(refused(folder, "metasrv", storage, own, metasrv))
                    .contains(ErrorCode.FOREIGN_STORAGE.text());
        }

        assertThat(List.of(content(unmarked), content(marked))).isEqualTo(before);
    }

    private static String foundCluster(Path folder, String kafka, Path storage) throws Exception {
        var ports = Ports.free(3);
        var settings = List.of(kafka, members(ports.get(0), ports.get(1), ports.get(2)));
        var empty = "metasrv.folder=" + Files.createTempDirectory(folder, "metasrv");
        return refused(folder, "metasrv", storage, settings, empty);
    }

    private static String joinAsDatanode(Path folder, List<String> cluster, Path storage)
            throws Exception {
        var ports = Ports.free(2);
        var settings = new ArrayList<>(cluster);
        settings.add("datanode.id=7");
        settings.add("datanode.rpc.bind=127.0.0.1:" + ports.get(0));
        settings.add("datanode.http.bind=127.0.0.1:" + ports.get(1));
        var cache = "datanode.folder=" + Files.createTempDirectory(folder, "datanode");
        return refused(folder, "datanode", storage, settings, cache);
    }

    private static String members(int rpc, int http, int raft) {
        return "metasrv.members=0:127.0.0.1:%d:%d:%d".formatted(rpc, http, raft);
    }

    private static String refused(
            Path folder, String role, Path storage, List<String> cluster, String ownFolder)
            throws Exception {
        var settings = new ArrayList<>(cluster);
        settings.addAll(List.of(ownFolder, "storage.local.folder=" + storage));
        return Child.runRefused(folder, role, settings);
    }

    /// Returns the time and a hash of each file.
    private static Map<Path, String> content(Path storage) throws IOException {
        var content = new TreeMap<Path, String>();
        try (var paths = Files.walk(storage)) {
            for (var file : paths.filter(Files::isRegularFile).toList()) {
                int hash = Arrays.hashCode(Files.readAllBytes(file));
                content.put(file, Files.getLastModifiedTime(file) + " " + hash);
            }
        }
        assertThat(content).isNotEmpty();
        return content;
    }
}
