/// The data of one region on one node: opens it from the manifest and the log, applies log records
/// by the replay rule, and flushes it to data files. The datanode decides whether the replica may
/// acknowledge writes and serve reads.
///
/// The rows of a replica depend only on its manifest version and on the log up to its applied
/// offset. A flush contains only records that were applied.
@org.jspecify.annotations.NullMarked
package terrane.engine.region;
