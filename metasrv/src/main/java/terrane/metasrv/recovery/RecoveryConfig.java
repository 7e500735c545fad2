package terrane.metasrv.recovery;

import terrane.core.recovery.CopyMode;
import terrane.core.recovery.RecoveryRecords;

import java.util.function.BooleanSupplier;

/// @param records on the cluster's shared storage
/// @param mode `metasrv.catalog.copy`
/// @param isStorageOwn whether the storage is known to be this cluster's; returns at once
public record RecoveryConfig(
        RecoveryRecords records, CopyMode mode, BooleanSupplier isStorageOwn) {}
