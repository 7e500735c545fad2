/// Compaction: [CompactionPicker] decides which data files of a region become one, [Compactor]
/// merges them. [ThinningPicker] and [SampleSieve] do the same for the options `downsample` and
/// `retention`. None of them reads or writes a manifest.
///
/// Invariant: of two files whose times overlap, all rows of one came into the log before all rows
/// of the other. So one version for each file decides which row is newer.
@org.jspecify.annotations.NullMarked
package terrane.engine.compaction;
