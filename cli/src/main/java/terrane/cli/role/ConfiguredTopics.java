package terrane.cli.role;

import org.apache.kafka.clients.CommonClientConfigs;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.engine.wal.KafkaWal;
import terrane.engine.wal.KafkaWalConfig;
import terrane.metasrv.wal.KafkaWalTopics;
import terrane.metasrv.wal.WalTopicConfig;

import java.util.HashMap;
import java.util.OptionalInt;

/// Opens the topics of the log as the settings `kafka.*` and `wal.*` describe them.
public final class ConfiguredTopics {
    private ConfiguredTopics() {}

    /// Does not wait for Kafka.
    ///
    /// @throws TerraneException if a setting is wrong
    public static KafkaWalTopics open(Settings settings, Clock clock) {
        var config =
                new WalTopicConfig(
                        settings.number(SettingKey.WAL_TOPICS),
                        settings.text(SettingKey.WAL_TOPIC_PREFIX),
                        replicationFactor(settings.text(SettingKey.WAL_REPLICATION_FACTOR)));
        var servers = settings.required(SettingKey.KAFKA_SERVERS);
        var client = settings.kafkaClient();
        var properties = new HashMap<String, Object>(client);
        properties.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, servers);
        var wal =
                new KafkaWal(
                        new KafkaWalConfig(servers, client, KafkaWalConfig.DELIVERY_TIMEOUT),
                        clock);
        return new KafkaWalTopics(properties, config, new WalTopicRecords(wal, clock), clock);
    }

    private static OptionalInt replicationFactor(String text) {
        if (text.equals("auto")) {
            return OptionalInt.empty();
        }
        if (!text.matches("\\d{1,5}")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "wal.replication.factor must be auto or a number of brokers, not %s",
                    TerraneException.quoted(text));
        }
        return OptionalInt.of(Integer.parseInt(text));
    }
}
