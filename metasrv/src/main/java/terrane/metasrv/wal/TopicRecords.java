package terrane.metasrv.wal;

import terrane.core.WalOffset;
import terrane.core.WalPartition;

import java.util.List;

/// Reads and appends single records, by which the metasrv tells whose a topic is. Both methods
/// block for some seconds at most, and throw a [terrane.core.TerraneException] if they fail.
public interface TopicRecords extends AutoCloseable {
    /// Returns at least one record, beginning with the one at `from`, which must exist.
    List<byte[]> read(WalPartition partition, WalOffset from) throws InterruptedException;

    void append(WalPartition partition, byte[] record) throws InterruptedException;

    @Override
    void close();
}
