package terrane.engine.text;

import terrane.core.scan.Predicate;
import terrane.core.scan.Words;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.parquet.WordFilters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A condition for which the [WordFilters] of a column tell which rows need not be read.
///
/// @param choices a row needs all hashes of one of them
/// @param wholeChoices the same for filters that have only whole words
public record WordSearch(int columnId, List<long[]> choices, List<long[]> wholeChoices) {
    /// So many filters of a file tell whether its others are worth asking.
    private static final int SAMPLES = 8;

    /// Empty if filters cannot help with the condition.
    public static Optional<WordSearch> of(Predicate condition, TableSchema schema) {
        if (schema.column(condition.columnId()).filter(Column::hasWordIndex).isEmpty()) {
            return Optional.empty();
        }
        var texts = WordFilters.neededTexts(condition);
        return texts.isEmpty() || texts.size() > Words.SEARCHED_TEXTS_MAX
                ? Optional.empty()
                : Optional.of(
                        new WordSearch(
                                condition.columnId(),
                                hashes(condition, texts, true),
                                hashes(condition, texts, false)));
    }

    /// Those of some conditions with which filters can help.
    public static List<WordSearch> ofAll(List<Predicate> conditions, TableSchema schema) {
        return conditions.stream().flatMap(each -> of(each, schema).stream()).toList();
    }

    private static List<long[]> hashes(Predicate condition, List<String> texts, boolean hasParts) {
        return condition instanceof Predicate.HasTerm
                ? texts.stream().map(term -> WordFilters.termHashes(term, hasParts)).toList()
                : texts.stream().map(WordFilters::hashes).toList();
    }

    /// Whether some searches probably skip a quarter of the rows of a file.
    public static boolean skipMuch(List<WordSearch> searches, Path path, ParquetFooter footer)
            throws IOException {
        var served =
                searches.stream().filter(each -> footer.words(each.columnId).isPresent()).toList();
        if (served.isEmpty()) {
            return false;
        }
        int[] samples = samples(footer.words(served.getFirst().columnId).orElseThrow()).toArray();
        int skipped = 0;
        try (var file = RangeReader.open(path)) {
            for (int i = 0; i < samples.length && 4 * skipped < samples.length; i++) {
                skipped += mayAllMatch(served, file, footer, samples[i]) ? 0 : 1;
            }
        }
        return 4 * skipped >= samples.length;
    }

    /// The filters that [#skipMuch] may read.
    public Stream<ParquetFooter.Extent> sampledExtents(ParquetFooter footer) {
        return footer.words(columnId).stream()
                .flatMap(words -> samples(words).mapToObj(words.extents()::get));
    }

    private static IntStream samples(WordFilters words) {
        int filters = words.extents().size();
        int count = Math.min(filters, SAMPLES);
        return IntStream.range(0, count).map(i -> (2 * i + 1) * filters / (2 * count));
    }

    public static boolean mayAllMatch(
            List<WordSearch> searches, RangeReader file, ParquetFooter footer, int filter)
            throws IOException {
        for (var search : searches) {
            if (!search.mayMatch(file, footer, filter)) {
                return false;
            }
        }
        return true;
    }

    /// @param filter from [WordFilters#inMemory]
    boolean mayMatch(byte[] filter) {
        return choices.stream().anyMatch(hashes -> WordFilters.mayHave(filter, hashes));
    }

    public boolean mayMatch(RangeReader file, ParquetFooter footer, int filter) throws IOException {
        var words = footer.words(columnId);
        if (words.isEmpty()) {
            return true;
        }
        for (long[] hashes : words.get().hasParts() ? choices : wholeChoices) {
            if (words.get().mayHave(file, filter, hashes)) {
                return true;
            }
        }
        return false;
    }
}
