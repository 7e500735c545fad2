/// Backups of tables, objects and users in another store: a copy of the data files, and an index of
/// what belongs to which backup.
///
/// Invariants: a backup exists once its index does, which is written last; nothing in the store is
/// overwritten, so that a later backup cannot damage an earlier one; a file is deleted only when no
/// index names it and no backup runs.
@org.jspecify.annotations.NullMarked
package terrane.engine.backup;
