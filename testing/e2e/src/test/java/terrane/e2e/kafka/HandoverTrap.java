package terrane.e2e.kafka;

import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Runs in the Kafka clients of a datanode, and kills a broker at the moment in which the datanode
/// sends the fence of a handover. That takes milliseconds, too few to hit from outside. Consumers
/// get the same `kafka.interceptor.classes` as producers; for them it does nothing.
public final class HandoverTrap
        implements ProducerInterceptor<byte[], byte[]>, ConsumerInterceptor<byte[], byte[]> {
    /// Names the file with the broker's process id. The trap deletes it.
    static final String FILE_SETTING = "trap.file";

    private Path file = Path.of("");

    @Override
    public void configure(Map<String, ?> settings) {
        file = Path.of(String.valueOf(settings.get(FILE_SETTING)));
    }

    @Override
    public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
        if (WalRecordCodec.decode(record.value()).record() instanceof WalRecord.Fence fence
                && fence.unflushed().isPresent()
                && Files.exists(file)) {
            try {
                ProcessHandle.of(Long.parseLong(Files.readString(file)))
                        .orElseThrow()
                        .destroyForcibly();
                Files.delete(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception failure) {}

    @Override
    public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
        return records;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

    @Override
    public void close() {}
}
