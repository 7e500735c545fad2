package terrane.metasrv.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Takes a valid topic and makes one setting after the other invalid.
class WalTopicRulesTest {
    private static Map<String, String> validSettings(int replicas) {
        return new TreeMap<>(TopicCreator.settings(replicas));
    }

    private static List<String> check(
            Map<String, String> settings, List<Integer> replicas, int replicasMin) {
        return WalTopicRules.check("wal", settings, replicas, replicasMin);
    }

    @Test
    void topicsThatTheMetasrvCreatesAreValid() {
        assertThat(check(validSettings(1), List.of(1), 1))
                .singleElement()
                .asString()
                .contains("one replica");
        assertThat(check(validSettings(2), List.of(2), 2))
                .singleElement()
                .asString()
                .contains("two replicas");
        assertThat(check(validSettings(3), List.of(3), 3)).isEmpty();
        assertThat(check(validSettings(5), List.of(5), 5)).isEmpty();
    }

    @Test
    void oneOfSeveralBrokersMayRestartAndALoneOneSyncsItsDisk() {
        for (int replicas = 2; replicas <= 5; replicas++) {
            long inSync = WalTopicRules.inSyncMin(validSettings(replicas), replicas);
            assertThat(inSync).isLessThan(replicas);
            assertThat(validSettings(replicas).containsKey("flush.messages"))
                    .isEqualTo(inSync == 1);
        }
    }

    @Test
    void topicsOfEarlierReleasesOnTwoBrokersAreUsedWithAWarning() {
        assertThat(check(validSettings(3), List.of(2), 1))
                .singleElement()
                .asString()
                .contains("writes stop whenever");
    }

    @Test
    void settingsThatTheBrokersDoNotReportAreAWarning() {
        var settings = validSettings(3);
        settings.remove("unclean.leader.election.enable");
        settings.remove("min.insync.replicas");
        assertThat(check(settings, List.of(3), 3))
                .singleElement()
                .asString()
                .contains("min.insync.replicas=2", "unclean.leader.election.enable=false");
        assertThat(check(Map.of(), List.of(3), 3))
                .singleElement()
                .asString()
                .contains("retention.ms=-1");
        settings.put("retention.ms", "1000");
        assertThatThrownBy(() -> check(settings, List.of(3), 3))
                .hasMessageContaining("retention.ms is 1000");
    }

    @Test
    void automaticFactorCountsBrokersThatAreDownOrHaveNeverStarted() {
        assertThat(WalTopicRules.automaticReplicas(1, 1)).isEqualTo(1);
        assertThat(WalTopicRules.automaticReplicas(3, 1)).isEqualTo(3);
        assertThat(WalTopicRules.automaticReplicas(1, 3)).isEqualTo(3);
        assertThat(WalTopicRules.automaticReplicas(12, 5)).isEqualTo(3);
    }

    @Test
    void settingThatCouldLoseRecordsIsRefusedWithWhatToSet() {
        var invalid =
                Map.of(
                        "cleanup.policy", "compact",
                        "retention.ms", "604800000",
                        "retention.bytes", "1000000",
                        "unclean.leader.election.enable", "true",
                        "max.message.bytes", "1048588",
                        "min.insync.replicas", "1");
        invalid.forEach((name, value) -> {
            var settings = validSettings(3);
            settings.put(name, value);
            assertThatThrownBy(() -> check(settings, List.of(3), 3))
                    .isInstanceOf(TerraneException.Rejected.class)
                    .hasMessageContaining(name)
                    .hasMessageContaining("set it to");
        });
    }

    @Test
    void topicWithSeveralPartitionsOrWithoutReplicationIsRefused() {
        assertThatThrownBy(() -> check(validSettings(1), List.of(1, 1), 1))
                .hasMessageContaining("2 partitions");
        assertThatThrownBy(() -> check(validSettings(3), List.of(1), 3))
                .hasMessageContaining("replication factor");
    }
}
