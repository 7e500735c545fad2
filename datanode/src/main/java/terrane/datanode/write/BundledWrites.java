package terrane.datanode.write;

import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.datanode.wal.PartitionProducer;
import terrane.wire.message.RegionRequest.SeriesOutcome;
import terrane.wire.message.RegionRequest.Write;
import terrane.wire.message.RegionRequest.WriteOutcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Carries out the writes of one message to several regions, on one thread: it admits all of them,
/// and then waits for each. So their records mostly share a request to Kafka.
public final class BundledWrites {
    private static final WriteOutcome REFUSED = new WriteOutcome(Optional.empty(), false);
    private static final WriteOutcome UNKNOWN = new WriteOutcome(Optional.empty(), true);

    private BundledWrites() {}

    /// @param writers of the region of each write
    /// @throws TerraneException if a region takes no writes now; nothing was written. The frontend
    ///   then need not wait for the other regions before it follows this one to its next leader
    public static List<SeriesOutcome> write(
            List<ReplicaWriter> writers, List<Write> writes, Duration timeout, Clock clock)
            throws InterruptedException {
        var decoded = new ArrayList<ReplicaWriter.DecodedWrite>(writes.size());
        for (int i = 0; i < writes.size(); i++) {
            decoded.add(writers.get(i).decodeForBundle(writes.get(i)));
        }
        var admissions = new ArrayList<Optional<ReplicaWriter.Admission>>(writes.size());
        var producers = new LinkedHashSet<PartitionProducer>();
        try {
            for (int i = 0; i < writes.size(); i++) {
                admissions.add(writers.get(i).tryAdmit(decoded.get(i), producers));
            }
        } finally {
            producers.forEach(PartitionProducer::flush);
        }
        long deadline = clock.nanosAfter(timeout);
        var outcomes = new SeriesOutcome[writes.size()];
        // The last is decided last, so this thread mostly sleeps once.
        for (int i = writes.size() - 1; i >= 0; i--) {
            var admission = admissions.get(i).orElse(null);
            outcomes[i] =
                    admission == null
                            ? SeriesOutcome.of(REFUSED)
                            : await(
                                    writers.get(i),
                                    decoded.get(i),
                                    admission,
                                    clock.until(deadline));
        }
        return List.of(outcomes);
    }

    private static SeriesOutcome await(
            ReplicaWriter writer,
            ReplicaWriter.DecodedWrite write,
            ReplicaWriter.Admission admission,
            Duration timeout)
            throws InterruptedException {
        WriteOutcome outcome;
        try {
            outcome = new WriteOutcome(Optional.of(writer.await(write, admission, timeout)), false);
        } catch (TerraneException e) {
            return SeriesOutcome.of(UNKNOWN);
        }
        return write.numbered().isEmpty()
                        && admission instanceof ReplicaWriter.Admission.Sent(_, var numbered)
                        && numbered.isPresent()
                ? new SeriesOutcome(outcome, numbered.get().dictionary(), numbered.get().numbers())
                : SeriesOutcome.of(outcome);
    }
}
