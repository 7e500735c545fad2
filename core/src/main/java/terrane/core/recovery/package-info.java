/// What shared storage keeps so that a cluster can be recovered from it: copies of the catalog, and
/// replacements of lost topics. `docs/protocols/recovery.md` has the argument.
///
/// Invariants: a copy is never older than one with a lower number; no era is begun twice.
@org.jspecify.annotations.NullMarked
package terrane.core.recovery;
