package terrane.query.execute;

import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;
import terrane.query.plan.TqlRelation;

/// Scans tables for queries. Called on virtual threads; several scans of one query may be open at
/// once.
public interface TableSource {
    /// Starts a scan of all regions that may hold matching rows. The limit holds for each region;
    /// more rows than that may come back in all.
    ChunkStream scan(Table table, ScanRequest spec) throws InterruptedException;

    /// The rows of a `TQL EVAL`, with all of its columns. Only a frontend has them.
    default ChunkStream rows(TqlRelation tql) {
        throw new IllegalStateException("this source has only stored tables");
    }
}
