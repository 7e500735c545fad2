package terrane.query.plan;

import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;

/// The columns and rows that one reference to a table needs. References to one table that need the
/// same share a scan.
///
/// @param relation the name of the temporary relation that the rewritten query reads
public record TableScan(Table table, ScanRequest spec, String relation) {}
