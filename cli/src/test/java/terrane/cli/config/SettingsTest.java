package terrane.cli.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Address;
import terrane.core.Secret;
import terrane.core.TerraneException.Rejected;
import terrane.core.access.Protection;
import terrane.datanode.AckMode;
import terrane.metasrv.raft.CatalogStore.Member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class SettingsTest {
    @TempDir private Path folder = Path.of("");

    private static Settings flags(String... flags) {
        return Settings.load(List.of(), Map.of(), List.of(flags));
    }

    @Test
    void flagsOverrideTheEnvironmentWhichOverridesTheFile() throws IOException {
        var file = folder.resolve("terrane.conf");
        Files.writeString(
                file, "# a comment\ndatanode.id = 1\nwal.topics = 8\nlease.duration=2s\n");

        var settings =
                Settings.load(
                        List.of(file),
                        Map.of("TERRANE_WAL_TOPICS", "9", "TERRANE_DATANODE_ID", "2", "PATH", "/"),
                        List.of("datanode.id=3"));

        assertThat(settings.number(SettingKey.DATANODE_ID)).isEqualTo(3);
        assertThat(settings.number(SettingKey.WAL_TOPICS)).isEqualTo(9);
        assertThat(settings.duration(SettingKey.LEASE)).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void settingsHaveDefaults() {
        assertThat(Settings.defaults().size(SettingKey.DATANODE_REGION_FLUSH)).isEqualTo(64L << 20);
        assertThat(Settings.defaults().flag(SettingKey.S3_PATH_STYLE)).isFalse();
        assertThat(Settings.defaults().asFlags()).isEmpty();
    }

    @Test
    void writesAreAcknowledgedByTheLeaseUnlessTheyAreReadBack() {
        assertThat(Settings.defaults().ack()).isEqualTo(AckMode.LEASE);
        assertThat(flags("datanode.ack=readback").ack()).isEqualTo(AckMode.READBACK);
        assertThatThrownBy(() -> flags("datanode.ack=quorum").ack())
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("lease or readback");
    }

    @Test
    void urlNeedsASchemeAndAHost() {
        assertThat(Settings.defaults().url(SettingKey.S3_ENDPOINT)).isEmpty();
        assertThat(flags("storage.s3.endpoint=http://minio:9000").url(SettingKey.S3_ENDPOINT))
                .hasValueSatisfying(url -> assertThat(url.getPort()).isEqualTo(9000));
        for (var wrong : List.of("minio:9000", "minio", "http://", "a b", "s3://bucket")) {
            assertThatThrownBy(
                            () -> flags("storage.s3.endpoint=" + wrong).url(SettingKey.S3_ENDPOINT))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("example http://minio:9000");
        }
    }

    @Test
    void hostsAddNamesByWhichANodeIsReached() {
        var bind = new Address("127.0.0.1", 4000);
        var browsers = flags("http.hosts=a.example, .example.org").browsers(bind, List.of());
        for (var host : List.of("a.example:4000", "b.example.org")) {
            browsers.check("GET", "", name -> Optional.of(host).filter(_ -> name.equals("Host")));
        }
        for (var wrong : List.of("http://a.example", "a.example:4000", "*", "a b")) {
            assertThatThrownBy(() -> flags("http.hosts=" + wrong).browsers(bind, List.of()))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("host names without port");
        }
    }

    @Test
    void threadsFollowFromProcessorsAndMemoryUnlessTheyAreGiven() {
        var key = SettingKey.DATANODE_THREADS;
        assertThat(Settings.defaults().threads(key, 8L << 30, 16)).isEqualTo(16);
        assertThat(Settings.defaults().threads(key, 1L << 30, 16)).isEqualTo(8);
        assertThat(Settings.defaults().threads(key, 100L << 20, 16)).isEqualTo(2);
        assertThat(Settings.defaults().threads(key, 8L << 30, 1)).isEqualTo(2);
        assertThat(flags("datanode.duckdb.threads=3").threads(key, 8L << 30, 16)).isEqualTo(3);
        assertThatThrownBy(() -> flags("datanode.duckdb.threads=all").threads(key, 1, 1))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("4, or auto");
    }

    @Test
    void memoryIsASizeOrAPercentage() {
        var key = SettingKey.DATANODE_DUCKDB;
        assertThat(Settings.defaults().size(key, 1_000)).isEqualTo(200);
        assertThat(flags("datanode.duckdb.memory=5 %").size(key, 1_000)).isEqualTo(50);
        assertThat(flags("datanode.duckdb.memory=1KiB").size(key, 1_000)).isEqualTo(1_024);
        for (var wrong : List.of("0%", "100%", "-5%", "1.5%")) {
            assertThatThrownBy(() -> flags("datanode.duckdb.memory=" + wrong).size(key, 1_000))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("for example 64MiB");
        }
    }

    @Test
    void leaseIsShorterThanAnAppendCanTake() {
        assertThat(Settings.defaults().lease()).isEqualTo(Duration.ofSeconds(3));
        assertThat(flags("lease.duration=29s").lease()).isEqualTo(Duration.ofSeconds(29));
        for (var tooLong : List.of("30s", "5m")) {
            assertThatThrownBy(() -> flags("lease.duration=" + tooLong).lease())
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("lease.duration=" + tooLong + " is too long")
                    .hasMessageContaining("below 30s");
        }
    }

    @Test
    void otherKafkaSettingsReachTheClient() {
        var settings =
                Settings.load(
                        List.of(),
                        Map.of("TERRANE_KAFKA_SASL_MECHANISM", "PLAIN"),
                        List.of(
                                "kafka.bootstrap.servers=k:9092",
                                "kafka.security.protocol=SASL_SSL"));

        assertThat(settings.required(SettingKey.KAFKA_SERVERS)).isEqualTo("k:9092");
        assertThat(settings.kafkaClient())
                .containsOnly(
                        Map.entry("security.protocol", "SASL_SSL"),
                        Map.entry("sasl.mechanism", "PLAIN"));
    }

    @Test
    void secretsComeFromFilesAndAreNeverShownOrPassedOnTheCommandLine(@TempDir Path folder)
            throws IOException {
        var file = Files.writeString(folder.resolve("password"), "hunter2\n");
        var settings =
                flags(
                        "security.admin.password=@" + file,
                        "storage.s3.secret.key=hunter3",
                        "kafka.sasl.jaas.config=@" + file,
                        "kafka.ssl.key.password=hunter4");

        assertThat(settings.secret(SettingKey.ADMIN_PASSWORD)).contains(new Secret("hunter2"));
        assertThat(settings.secret(SettingKey.ADMIN_PASSWORD).toString()).doesNotContain("hunter");
        assertThat(settings.kafkaClient()).containsEntry("sasl.jaas.config", "hunter2");
        assertThat(settings.asFlags()).isEmpty();
        var passedOn = Settings.load(List.of(), settings.secretVariables(), List.of());
        assertThat(passedOn.kafkaClient()).isEqualTo(settings.kafkaClient());
        assertThat(passedOn.text(SettingKey.S3_SECRET_KEY)).isEqualTo("hunter3");
        assertThatThrownBy(() ->
                        flags("security.admin.password=@/no/file")
                                .secret(SettingKey.ADMIN_PASSWORD))
                .hasMessageContaining("security.admin.password")
                .hasMessageContaining("/no/file: no such file");
    }

    @Test
    void nodeOnTheNetworkIsProtectedUnlessTheOperatorSaysOtherwise() {
        var network = new Address("0.0.0.0", 4000);
        assertThat(Settings.defaults().protection(network)).isEqualTo(Protection.NETWORK);
        assertThat(Settings.defaults().protection(new Address("127.0.0.1", 4000)))
                .isEqualTo(Protection.LOCAL);
        assertThat(flags("security=none").protection(network)).isEqualTo(Protection.NONE);
        assertThatThrownBy(() -> flags("security=no").protection(network))
                .hasMessageContaining("users or none");
    }

    @Test
    void anotherProcessGetsTheSameSettings() {
        var settings = flags("datanode.id=3", "kafka.ssl.protocol=TLSv1.3", "lease.duration=5s");

        var passedOn = flags(settings.asFlags().toArray(String[]::new));

        assertThat(passedOn.asFlags()).isEqualTo(settings.asFlags()).hasSize(3);
    }

    @Test
    void unknownSettingsAreRefusedWithSimilarOnes() {
        assertThatThrownBy(() -> flags("datanode.name=3"))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("'datanode.name'")
                .hasMessageContaining("datanode.id");
        assertThatThrownBy(() -> flags("nonsense"))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("--set datanode.id=1");
    }

    @Test
    void malformedValuesAreRefusedWithAnExample() {
        assertThatThrownBy(() -> flags("datanode.id=x").number(SettingKey.DATANODE_ID))
                .hasMessageContaining("datanode.id is malformed: 'x'")
                .hasMessageContaining("whole number");
        assertThatThrownBy(() -> flags("datanode.cache.size=4GB").size(SettingKey.DATANODE_CACHE))
                .hasMessageContaining("datanode.cache.size is malformed: '4GB'")
                .hasMessageContaining("64MiB");
        assertThatThrownBy(() ->
                        flags("datanode.cache.size=99999999999999TiB")
                                .size(SettingKey.DATANODE_CACHE))
                .isInstanceOf(Rejected.class);
        for (var number : List.of("\u0661", "+1", "-0", "0x1", "1_0", "4294967295")) {
            assertThatThrownBy(() -> flags("datanode.id=" + number).number(SettingKey.DATANODE_ID))
                    .isInstanceOf(Rejected.class);
        }
        assertThatThrownBy(() ->
                        flags("frontend.http.bind=h:\u0661").address(SettingKey.FRONTEND_HTTP_BIND))
                .hasMessageContaining("frontend.http.bind is malformed");
        assertThatThrownBy(() -> flags("lease.duration=3").duration(SettingKey.LEASE))
                .hasMessageContaining("lease.duration");
        assertThatThrownBy(() -> Settings.defaults().required(SettingKey.KAFKA_SERVERS))
                .hasMessageContaining("kafka.bootstrap.servers")
                .hasMessageContaining("TERRANE_KAFKA_BOOTSTRAP_SERVERS");
        assertThatThrownBy(
                        () -> Settings.load(List.of(folder.resolve("none")), Map.of(), List.of()))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("cannot read");
    }

    @Test
    void membersNameEveryMetasrvWithItsThreePorts() {
        var members = flags("metasrv.members=a:h1:1:2:3, b:h2:4:5:6").members();

        assertThat(members)
                .containsExactly(
                        new Member(
                                "a",
                                new Address("h1", 1),
                                new Address("h1", 2),
                                new Address("h1", 3)),
                        new Member(
                                "b",
                                new Address("h2", 4),
                                new Address("h2", 5),
                                new Address("h2", 6)));
        assertThatThrownBy(() -> flags("metasrv.members=a:h1:1").members())
                .hasMessageContaining("3:meta-3:3001:3002:3003");
    }

    @Test
    void onlyWaitsMayBeZero() {
        assertThat(flags("drop.keep=0s").duration(SettingKey.DROP_KEEP)).isZero();
        assertThat(flags("frontend.drain=0s").duration(SettingKey.FRONTEND_DRAIN)).isZero();
        assertThatThrownBy(() -> flags("lease.duration=0s").lease())
                .hasMessageContaining("longer than zero");
    }
}
