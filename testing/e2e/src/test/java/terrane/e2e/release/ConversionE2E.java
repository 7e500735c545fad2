package terrane.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.S3Process;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.UpProcess;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Converts the folder that release d82b49eb wrote, and compares the answers of the converted
/// cluster with those that the release gave.
class ConversionE2E {
    private static final Release RELEASE = Release.of(1);

    private static List<String> upgrade(Path data, List<String> flags) throws IOException {
        UpProcess.offset(data); // the command runs the folder's broker
        return Stream.concat(Stream.of("upgrade", "--data", data.toString()), flags.stream())
                .toList();
    }

    private static Map<Path, Integer> hashes(Path folder) throws IOException {
        var hashes = new TreeMap<Path, Integer>();
        try (var files = Files.walk(folder)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    @Test
    void folderIsRefusedUntouchedAndOpensWholeAfterAConversionThatWasInterrupted()
            throws Exception {
        var data = RELEASE.unpack("conversion");
        var up =
                List.of(
                        "up",
                        "--data",
                        data.toString(),
                        "--port-offset",
                        Integer.toString(UpProcess.offset(data)));
        var before = hashes(data);

        var refused = Cli.attempt(up);
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("format 1", "terrane upgrade --data");
        assertThat(Cli.run(upgrade(data, List.of("--dry-run"))))
                .contains("12 tables with 16 regions", "former_ttl");
        assertThat(hashes(data)).isEqualTo(before);

        // The conversion comes to this file last.
        var file =
                before.keySet().stream()
                        .filter(each -> each.toString().endsWith(".parquet"))
                        .toList()
                        .getLast();
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, new byte[whole.length]);
        assertThat(Cli.attempt(upgrade(data, List.of("--yes"))).output())
                .contains("1/16 table cpu", "a data file is unreadable");
        assertThat(Cli.attempt(up).output()).contains("has not ended", "terrane upgrade --data");
        Files.write(file, whole);
        assertThat(Cli.run(upgrade(data, List.of("--yes")))).contains("16/16", "the old state is");

        try (var cluster = UpProcess.start(data)) {
            Transcript.read(RELEASE.file("opened.jsonl")).replay(cluster);
            Transcript.read(RELEASE.file("continued.jsonl")).replay(cluster);
            assertThat(cluster.sql("SHOW CREATE TABLE cpu"))
                    .contains("host >= 'h' AND host < 'p'", "followers = '1'");
            assertThat(cluster.sql("SHOW CREATE TABLE old")).contains("former_ttl = '30d'");
            checkRulesOfSql(cluster);
        }

        assertThat(data.resolve("storage/format-1/regions")).isNotEmptyDirectory();
        Cli.run(upgrade(data, List.of("--delete-old", "--yes")));
        assertThat(hashes(data).keySet()).noneMatch(each -> each.toString().contains("/format-1/"));
    }

    private static void checkRulesOfSql(UpProcess cluster) throws Exception {
        var half = "SELECT max(cores) / 32 FROM cpu";
        for (var where : List.of("SET datanode_query = on; ", "SET datanode_query = off; ")) {
            assertThat(cluster.sql(where + half)).contains("[[0.5]]");
        }
        cluster.sql(
                "ALTER DATABASE public SET 'sql.integer_division' = 'true', 'sql.keep_case' ="
                        + " 'false'");
        assertThat(cluster.sql(half)).contains("[[0]]");
        assertThat(cluster.sql("SELECT count(*) FROM SENSORS, \"Doors\"")).contains("[[1]]");
    }

    @Tag("soak")
    @Test
    void storageOnS3IsConverted() throws Exception {
        var data = RELEASE.unpack("conversion-s3");
        var server = new S3Process(data.resolveSibling("s3"));
        try {
            var config = server.config("old/");
            var storage = Files.move(data.resolve("storage"), data.resolveSibling("storage"));
            try (var store = ObjectStore.open(config)) {
                for (var file : hashes(storage.resolve("regions")).keySet()) {
                    store.upload(storage.relativize(file).toString(), file);
                }
            }
            var keys = (StorageConfig.Credentials.KeyPair) config.credentials();
            var flags =
                    Stream.of(
                                    "kind=s3",
                                    "s3.endpoint=" + server.endpoint(),
                                    "s3.bucket=" + config.bucket(),
                                    "s3.prefix=old",
                                    "s3.path.style=true",
                                    "s3.access.key=" + keys.keyId(),
                                    "s3.secret.key=" + keys.secret())
                            .map(each -> "--set=storage." + each)
                            .toList();

            var output =
                    Cli.run(
                            upgrade(
                                    data,
                                    Stream.concat(
                                                    flags.stream(),
                                                    Stream.of("--yes", "--delete-old"))
                                            .toList()));

            assertThat(output).contains("16/16", "deleted the old state");
            try (var store = ObjectStore.open(config)) {
                long rowCount = 0;
                for (var region : RegionPaths.findAll(store)) {
                    var stored = StoredRegion.read(store, region);
                    assertThat(stored.files()).hasSameSizeAs(stored.manifest().files());
                    rowCount +=
                            stored.manifest().files().stream()
                                    .mapToLong(Manifest.DataFile::rowCount)
                                    .sum();
                }
                assertThat(rowCount).isGreaterThan(70_200);
                assertThat(output).contains("; %,d stored".formatted(rowCount));
                assertThat(store.list("format-1/")).isEmpty();
            }
        } finally {
            server.kill();
        }
    }
}
