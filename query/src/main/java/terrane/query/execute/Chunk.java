package terrane.query.execute;

/// A part of a scan's result.
///
/// @param rowCount how many rows it has
/// @param arrow one Arrow IPC stream, schema and batches, of the scan's columns in their order;
///   empty for a scan without columns, which only counts rows
public record Chunk(long rowCount, byte[] arrow) {}
