package terrane.datanode.write;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionStateMachine;
import terrane.engine.region.RegionData;
import terrane.engine.wal.Wal;

import java.time.Duration;
import java.util.Optional;

/// Replaces the tags of a leader's records by numbers (`docs/protocols/wal.md`, section 8).
///
/// A record names a series by its number alone only if the memtable has the definition, so the
/// defining record is in the log, below this one. Otherwise the record defines the series itself,
/// under a number that was never given.
///
/// The caller of each method holds the lock of the [RegionStateMachine].
final class SeriesNumberer {
    /// Long compared with an append. Other regions wait for their flushes meanwhile.
    private static final Duration END_TIMEOUT = Duration.ofSeconds(3);

    /// A larger batch might not fit into a record once it has numbers beside its tags.
    private static final int BATCH_BYTES_MAX = Wal.Producer.RECORD_BYTES_MAX / 2;

    private final RegionData data;
    private final RegionStateMachine state;
    private final RegionReplica.Dependencies dependencies;

    private long dictionary = 1;
    private int nextNumber;

    /// The numbered records that were sent and are not applied. A record with an unknown outcome
    /// counts for ever.
    private int inFlight;

    /// While a dictionary is to end, records keep their tags. It stays so after a wait in vain, so
    /// that a slow log cannot prevent flushes for good.
    private boolean isEnding;

    SeriesNumberer(
            RegionData data, RegionStateMachine state, RegionReplica.Dependencies dependencies) {
        this.data = data;
        this.state = state;
        this.dependencies = dependencies;
    }

    /// The batch with numbers, which count as given after [#onSent]; empty if it keeps its tags.
    Optional<NumberedBatch> number(Epoch epoch, PackedBatch batch) {
        if (isEnding
                || batch.rowCount() == 0
                || batch.bytes().length > BATCH_BYTES_MAX
                || nextNumber > NumberedBatch.NUMBERS_MAX - batch.seriesCount()
                || !dependencies.isNumbered().test(data.schema())) {
            return Optional.empty();
        }
        int[] known = data.findNumbers(epoch, dictionary, batch);
        return Optional.of(NumberedBatch.of(batch, dictionary, nextNumber, known));
    }

    /// The record for a batch that a frontend has numbered under this epoch.
    ///
    /// @throws TerraneException.Unavailable if the frontend must send the tags
    NumberedBatch accept(Epoch epoch, NumberedBatch sent) {
        if (isEnding
                || !isOpen(sent.dictionary())
                || sent.definitions().isPresent()
                || !data.hasNumbers(epoch, dictionary, sent.numbers())) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the numbers of these series have ended: dictionary=%d",
                    sent.dictionary());
        }
        return new NumberedBatch(
                dictionary, nextNumber, sent.numbers(), Optional.empty(), sent.rows());
    }

    private boolean isOpen(long sentDictionary) {
        return sentDictionary == dictionary;
    }

    byte[] encode(NumberedBatch batch) {
        return dependencies.compressesLabels().getAsBoolean()
                ? batch.encodeCompressed()
                : batch.encode();
    }

    void onSent(NumberedBatch batch) {
        nextNumber += batch.definedCount();
        inFlight++;
    }

    /// A numbered record is applied.
    void onApplied() {
        inFlight--;
        if (isEnding && inFlight == 0) {
            state.signal();
        }
    }

    /// Blocks until all numbered records are applied, and begins another dictionary. So no record
    /// that lands from now on needs an earlier one. Releases the lock while it waits.
    ///
    /// @throws TerraneException.NotLeader if it must wait, and the replica does not lead any more
    /// @throws TerraneException.Unavailable if the log is too slow
    void endDictionary(Epoch epoch) throws InterruptedException {
        if (hasRecordsInFlight()) {
            awaitApplied(epoch);
        }
        isEnding = false;
        dictionary = following(dictionary);
        nextNumber = 0;
    }

    private boolean hasRecordsInFlight() {
        return inFlight > 0;
    }

    private static long following(long dictionary) {
        return dictionary + 1;
    }

    private void awaitApplied(Epoch epoch) throws InterruptedException {
        long deadline = dependencies.clock().nanosAfter(END_TIMEOUT);
        while (hasRecordsInFlight()) {
            isEnding = true;
            state.checkLeader(epoch);
            if (dependencies.clock().passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "the log has not acknowledged earlier writes yet; check Kafka: region=%s"
                                + " records=%d",
                        data.manifest().region(),
                        inFlight);
            }
            state.await(deadline);
        }
    }
}
