package terrane.engine.wal;

import terrane.core.WalOffset;
import terrane.core.WalPartition;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The write-ahead log of all regions. [KafkaWal] is the implementation for production.
public interface Wal extends AutoCloseable {
    /// Creates a producer. It connects with the first record, so warm it up with records that
    /// replay ignores.
    Producer producer(WalPartition partition);

    /// Creates a reader that starts at `from`.
    ///
    /// @throws terrane.core.TerraneException.Corrupt with code WAL_PRUNED, from here or from
    ///   [Reader#poll], if `from` was pruned
    Reader reader(WalPartition partition, WalOffset from);

    /// Returns the offset that the next record would get at a moment during this call.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if the log does not reply
    WalOffset end(WalPartition partition) throws InterruptedException;

    /// Returns the id that the topic got when it was created. A topic that was deleted and created
    /// again has another id.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if the log does not reply
    String topicId(String topic) throws InterruptedException;

    /// Checks that the log replies, and that this node may read and write the topics that it has
    /// used so far. Sends one small request. The default is for a log that refuses no node.
    ///
    /// @throws terrane.core.TerraneException.Unavailable with the reason
    default void check() throws InterruptedException {}

    @Override
    void close();

    /// Appends records of one node to one partition, in the order of the calls. After a failure,
    /// the outcome of all records in flight is unknown, and every later send fails.
    interface Producer extends AutoCloseable {
        /// Starts to append a record. Blocks only to copy it.
        ///
        /// @param record at most [#RECORD_BYTES_MAX]
        /// @throws terrane.core.TerraneException.Unavailable if nothing was sent, because too many
        ///   bytes are in flight, or the producer is closed or has failed
        void send(byte[] record, Outcome outcome);

        /// As [#send], but the record may wait for the next [#send] or [#flush], so that several
        /// share a request.
        default void enqueue(byte[] record, Outcome outcome) {
            send(record, outcome);
        }

        /// Starts to append the records that wait. Does not throw: each gets its outcome.
        default void flush() {}

        /// The producer calls one of the methods once for each record, in order. They must be quick
        /// and must not throw.
        interface Outcome {
            /// The record is in the log.
            void landed(WalOffset offset);

            /// The record may be in the log now, appear there later, or never.
            void unknown(Exception cause);
        }

        /// The broker's limit for a batch is twice as much, so it never refuses one.
        int RECORD_BYTES_MAX = 4 << 20;

        /// Returns at once. The outcome of the records in flight is unknown.
        @Override
        void close();
    }

    /// Reads one partition in order. For one thread, except for [#wakeup] and [#close].
    interface Reader extends AutoCloseable {
        /// Waits for records, at most for `timeout`. The result is also empty if the log does not
        /// reply; call [Wal#end] to find out.
        ///
        /// @throws terrane.core.TerraneException.Corrupt with code WAL_PRUNED if the position was
        ///   pruned
        /// @throws terrane.core.TerraneException.Unavailable with code WAL_DAMAGED if a batch does
        ///   not match its checksum. This reader will throw again; a new one may read the batch
        List<Entry> poll(Duration timeout);

        void seek(WalOffset offset);

        /// The offset of the next record that [#poll] returns.
        WalOffset position();

        /// The end of the log according to the last reply of the broker. Sends no request.
        Optional<WalOffset> lastKnownEnd();

        /// Makes a blocked [#poll], or the next one, return early without records.
        void wakeup();

        @Override
        void close();
    }

    record Entry(WalOffset offset, byte[] record) {}
}
