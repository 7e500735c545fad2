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

    /// Whether the filters of a file probably leave out a quarter of its rows for some searches.
    /// That is assumed of a file that is read in ranges, where each filter could take a request.
    public static boolean skipMuch(List<WordSearch> searches, Path path, ParquetFooter footer)
            throws IOException {
        var served =
                searches.stream().filter(each -> footer.words(each.columnId).isPresent()).toList();
        if (served.isEmpty() || RangeReader.Served.has(path)) {
            return !served.isEmpty();
        }
        int filters = footer.words(served.getFirst().columnId).orElseThrow().extents().size();
        int samples = Math.min(filters, SAMPLES);
        int skipped = 0;
        try (var file = RangeReader.open(path)) {
            for (int i = 0; i < samples; i++) {
                skipped +=
                        mayAllMatch(served, file, footer, (2 * i + 1) * filters / (2 * samples))
                                ? 0
                                : 1;
            }
        }
        return 4 * skipped >= samples;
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
