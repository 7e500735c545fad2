package terrane.core.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

class WordsTest {
    private static final List<String> PARTS =
            List.of("a", "b", "7", " ", "-", "é", "я", "“", "²", "字", "ロ", "ั", "😀");
    private static final String WORD = "[\\p{L}\\p{N}]";

    private static String text(Random random, int lengthMax) {
        return random.ints(random.nextInt(lengthMax + 1), 0, PARTS.size())
                .mapToObj(PARTS::get)
                .collect(Collectors.joining());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<Long> collect(Consumer<LongConsumer> source) {
        var hashes = new ArrayList<Long>();
        source.accept(hashes::add);
        return hashes;
    }

    private static boolean hasTerm(String text, String term) {
        if (term.isEmpty() || term.matches(".*[字ロั].*")) {
            return term.isEmpty() ? text.isEmpty() : text.contains(term);
        }
        String more = term.matches(".*[éя²].*") ? WORD : "[ab7é]";
        var pattern =
                (term.matches(WORD + ".*") ? "(?<!" + more + ")" : "")
                        + Pattern.quote(term)
                        + (term.matches(".*" + WORD) ? "(?!" + more + ")" : "");
        return Pattern.compile(pattern).matcher(text).find();
    }

    /// The second half is what lets a filter skip rows, with and without the parts of words.
    @Test
    void termsAreFoundAsByTheMacroAndOnlyInTextsWithTheirHashes() {
        var random = new Random(1);
        int found = 0;
        for (int i = 0; i < 20_000; i++) {
            var around = text(random, 12);
            var term = text(random, 5);
            var text = around + (random.nextBoolean() ? term : "") + text(random, 12);
            boolean isThere = hasTerm(text, term);
            assertThat(Words.hasTerm(bytes(text), bytes(term)))
                    .as("'%s' in '%s'", term, text)
                    .isEqualTo(isThere);
            var whole = collect(to -> Words.hashes(bytes(text), to));
            var all = collect(to -> Words.filterHashes(bytes(text), to));
            assertThat(all.containsAll(whole)).isTrue();
            if (isThere) {
                found++;
                var needed = collect(to -> Words.termHashes(bytes(term), true, to));
                var neededWhole = collect(to -> Words.termHashes(bytes(term), false, to));
                assertThat(all.containsAll(needed) && whole.containsAll(neededWhole))
                        .as("'%s' in '%s'", term, text)
                        .isTrue();
            }
        }
        assertThat(found).isGreaterThan(5_000);
    }

    @Test
    void filterTellsTheOrderOfCharactersWithoutSpaces() {
        var filter = collect(to -> Words.filterHashes(bytes("中国农业银行error"), to));
        for (String absent : List.of("业农", "工", "err")) {
            var needed = collect(to -> Words.termHashes(bytes(absent), true, to));
            assertThat(filter.containsAll(needed)).as(absent).isFalse();
        }
    }

    /// Data files hold them. A part has the hash that it would have as a word.
    @Test
    void partsNeverChange() {
        assertThat(collect(to -> Words.filterHashes(bytes("错误é1ロ한ก"), to)))
                .isEqualTo(collect(to -> Words.hashes(bytes("错误é1ロ한ก é1 错 错误 误 ロ ロ한 한 한ก ก"), to)));
    }
}
