/// Reads all series of a data file, for merges and for queries without a condition. Of a file with
/// an index of series, it never has all labels unpacked (decision 0124). `TagExamples` picks those
/// that a listing needs, and `LabelColumns` gives the result of a piece its labels.
@org.jspecify.annotations.NullMarked
package terrane.engine.tags;
