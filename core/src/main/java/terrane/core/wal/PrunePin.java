package terrane.core.wal;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;

/// Keeps the log of a region from being pruned while a procedure needs it.
///
/// @param offset the flushed offset when the procedure set the pin. A manifest that is read later
///   has this offset or a greater one
public record PrunePin(RegionId region, WalPartition wal, WalOffset offset) {}
