/// What the metasrv leader does so that its cluster can be recovered from shared storage.
/// `docs/protocols/recovery.md` has the argument.
///
/// Invariants: a copy of the catalog is never older than one with a lower number; a recovered
/// catalog does not change before the storage shows that it is in use.
@org.jspecify.annotations.NullMarked
package terrane.metasrv.recovery;
