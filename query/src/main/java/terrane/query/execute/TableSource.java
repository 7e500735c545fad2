package terrane.query.execute;

import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;

/// Scans tables for queries. Called on virtual threads; several scans of one query may be open at
/// once.
public interface TableSource {
    /// Starts a scan of all regions that may hold matching rows. The limit holds for each region;
    /// more rows than that may come back in all.
    ChunkStream scan(Table table, ScanRequest spec) throws InterruptedException;
}
