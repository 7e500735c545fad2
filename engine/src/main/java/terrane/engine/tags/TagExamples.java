package terrane.engine.tags;

import terrane.core.scan.SeriesChoice;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.core.tags.SeriesTag;
import terrane.core.tags.TagSieve;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// For a listing of an ordinary table: lets only those series of a source pass that show something
/// new. Each series that it is asked about must count.
///
/// @param valuesMax so many values of each of these tags are enough
public record TagExamples(List<Integer> tagIds, int valuesMax) implements TagSieve {
    /// @param label as in [SeriesChoice#distinct]
    public static TagExamples of(TableSchema schema, String label) {
        boolean isOfNames = label.equals(SeriesChoice.ALL_NAMES);
        var ids =
                schema.tags().stream()
                        .filter(tag -> isOfNames || tag.name().equals(label))
                        .map(Column::id)
                        .toList();
        // One of two values may be the empty text, which is no label.
        return new TagExamples(ids, isOfNames ? 2 : Integer.MAX_VALUE);
    }

    @Override
    public IntPredicate open(List<? extends SeriesTag> tags) {
        var shown =
                tags.stream()
                        .filter(tag -> tagIds.contains(tag.columnId()))
                        .toArray(SeriesTag[]::new);
        var seen = Stream.generate(BitSet::new).limit(shown.length).toArray(BitSet[]::new);
        int[] counts = new int[shown.length];
        return new IntPredicate() {
            private boolean isFirst = true;

            @Override
            public boolean test(int series) {
                boolean isNew = isFirst;
                isFirst = false;
                for (int i = 0; i < shown.length; i++) {
                    int code = counts[i] < valuesMax ? shown[i].codes()[series] : 0;
                    if (code > 0 && !seen[i].get(code)) {
                        seen[i].set(code);
                        counts[i]++;
                        isNew = true;
                    }
                }
                return isNew;
            }
        };
    }
}
