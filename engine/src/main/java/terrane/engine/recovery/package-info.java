/// Recovers a cluster from shared storage: its catalog, when the metasrvs have lost their disks,
/// and its regions, when Kafka has lost topics. `docs/protocols/recovery.md` has the argument.
///
/// Invariants: planning changes nothing; a recovery takes effect with the creation of one object,
/// and can be repeated; nothing of a region is changed or deleted here.
@org.jspecify.annotations.NullMarked
package terrane.engine.recovery;
