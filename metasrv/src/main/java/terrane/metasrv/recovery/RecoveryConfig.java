package terrane.metasrv.recovery;

import terrane.core.recovery.CopyMode;
import terrane.core.recovery.RecoveryRecords;

/// @param records on the cluster's shared storage
/// @param mode `metasrv.catalog.copy`
public record RecoveryConfig(RecoveryRecords records, CopyMode mode, Ownership ownership) {
    /// Tells when the storage is known to be this cluster's.
    public interface Ownership {
        void await() throws InterruptedException;
    }
}
