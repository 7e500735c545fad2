/// Gives a region another leader. [MigrationProcedure] follows the state machine of
/// [terrane.core.migration.Migration], and the executors carry out its steps.
/// [RegionMigrationManager] starts and cancels migrations for operators.
///
/// No datanode is told to claim a region before every lower epoch is final or its leases have
/// expired.
@NullMarked
package terrane.metasrv.migration;

import org.jspecify.annotations.NullMarked;
