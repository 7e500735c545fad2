/// Splits and merges of regions, as values and pure functions: `docs/protocols/repartition.md`.
@org.jspecify.annotations.NullMarked
package terrane.core.repartition;
