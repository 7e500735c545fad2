/// Creates, checks and prunes the Kafka topics that hold the logs of all regions.
///
/// Invariants: the metasrv prunes no record that a region has not flushed or that a procedure has
/// pinned. It refuses topics whose settings allow Kafka to lose records. It never creates a topic
/// again that the catalog names, and neither takes nor prunes a topic of another cluster.
@org.jspecify.annotations.NullMarked
package terrane.metasrv.wal;
