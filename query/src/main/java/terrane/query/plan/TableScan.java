package terrane.query.plan;

import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;

/// The columns and rows that one reference to a table needs. References to one table that need the
/// same share a scan.
///
/// @param relation the name of the temporary relation that the rewritten query reads
public record TableScan(Table table, ScanRequest spec, String relation) {
    /// The name of a statement's relation with this number.
    public static String relationName(int number) {
        return "__terrane_" + number;
    }

    /// The same scan for the relation with another number.
    public TableScan as(int number) {
        return new TableScan(table, spec, relationName(number));
    }
}
