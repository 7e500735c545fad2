package terrane.core.wal;

import terrane.core.Incarnation;
import terrane.core.partition.PartitionHash;

/// The idempotency key of one write to one region: it is applied once, also when it is sent again
/// to the next leader.
///
/// @param writer the frontend's incarnation, or for a client's own key a value that is derived from
///   the key's text
/// @param sequence the frontend's number of the request; for a client's own key derived as well
/// @param part the number of this record among those that one request makes for one region
public record IdempotencyKey(Incarnation writer, long sequence, int part) {
    /// The writer of all keys that are derived from rows. No process has this incarnation.
    public static final Incarnation CONTENT = new Incarnation(0x636f6e74656e7400L, 0);

    /// Whether the key says "the region has these rows", which a TRUNCATE makes false. Other keys
    /// say "this request was carried out", which stays true.
    public boolean isOfContent() {
        return writer.equals(CONTENT);
    }

    /// Decides the region of the batch in a table with partitions by batch.
    public long point() {
        return PartitionHash.ofBatch(writer.high(), writer.low(), sequence, part);
    }
}
