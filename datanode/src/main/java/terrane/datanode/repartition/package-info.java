/// A datanode's part in splits and merges of regions: `docs/protocols/repartition.md`.
@org.jspecify.annotations.NullMarked
package terrane.datanode.repartition;
