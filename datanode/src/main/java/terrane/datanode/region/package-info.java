/// Puts the parts of a datanode together ([RegionServer]), and passes them the requests of
/// frontends ([RegionRequestHandler]) and the instructions of the metasrv ([InstructionHandler]).
///
/// Invariants, with the argument in `docs/protocols/region-migration.md`:
///
/// - The leader checks role, epoch and idempotency key of a write and gives the record to the
///   producer in one critical section for each region.
/// - What is in the log is applied, whether the write was acknowledged or not.
/// - The leader acknowledges a write only if it still holds the lease under which it appended the
///   record, after Kafka has acknowledged it; or if it has read the record back, see
///   [terrane.datanode.AckMode].
/// - Reads stop before the successor's fence is given to the producer.
/// - A replica that has stopped never serves again. A new one is opened from manifest and log.
@org.jspecify.annotations.NullMarked
package terrane.datanode.region;
