package terrane.cli.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.cli.config.Settings;
import terrane.core.ClusterId;
import terrane.core.WalOffset;
import terrane.core.time.SystemClock;
import terrane.engine.wal.KafkaWal;
import terrane.engine.wal.KafkaWalConfig;

import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Topics are set up and checked on a broker that says less than Kafka does.
class TerseBrokerTest {
    @Test
    void topicsAreReadyUntilOneIsLost() throws Exception {
        var clock = new SystemClock();
        var cluster = new ClusterId(new UUID(1L << 32, 1));
        try (var broker = new TerseBroker();
                var topics =
                        ConfiguredTopics.open(
                                Settings.of(Map.of("kafka.bootstrap.servers", broker.address())),
                                clock);
                var wal = new KafkaWal(KafkaWalConfig.plain(broker.address()), clock)) {
            var partitions = topics.prepare(cluster);
            assertThat(partitions).hasSize(4);
            var first = partitions.getFirst();
            var flushed = new TreeMap<>(Map.of(first, WalOffset.ZERO));
            topics.check(cluster, flushed);
            wal.check();
            assertThat(topics.topicId(first.topic())).contains(wal.topicId(first.topic()));
            wal.check();

            broker.delete(first.topic());
            assertThatThrownBy(() -> topics.check(cluster, flushed))
                    .hasMessageContaining("terrane recover wal");
            assertThatThrownBy(wal::check).hasMessageContaining("terrane recover wal");
        }
    }
}
