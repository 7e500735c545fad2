/// Runs splits and merges of regions, and deletes what they leave: `docs/protocols/repartition.md`.
@org.jspecify.annotations.NullMarked
package terrane.metasrv.repartition;
