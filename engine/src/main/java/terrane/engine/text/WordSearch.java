package terrane.engine.text;

import terrane.core.scan.Predicate;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.parquet.WordFilters;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A condition for which the [WordFilters] of a column tell which rows need not be read.
///
/// @param choices a row needs all hashes of one of them
/// @param wholeChoices the same for filters that have only whole words
public record WordSearch(int columnId, List<long[]> choices, List<long[]> wholeChoices) {
    /// Each choice takes a read for each filter.
    private static final int CHOICES_MAX = 128;

    /// Empty if filters cannot help with the condition.
    public static Optional<WordSearch> of(Predicate condition, TableSchema schema) {
        if (schema.column(condition.columnId()).filter(WordFilters::areKeptFor).isEmpty()) {
            return Optional.empty();
        }
        var texts = WordFilters.neededTexts(condition);
        return texts.isEmpty() || texts.size() > CHOICES_MAX
                ? Optional.empty()
                : Optional.of(
                        new WordSearch(
                                condition.columnId(),
                                hashes(condition, texts, true),
                                hashes(condition, texts, false)));
    }

    private static List<long[]> hashes(Predicate condition, List<String> texts, boolean hasParts) {
        return condition instanceof Predicate.HasTerm
                ? texts.stream().map(term -> WordFilters.termHashes(term, hasParts)).toList()
                : texts.stream().map(WordFilters::hashes).toList();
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
