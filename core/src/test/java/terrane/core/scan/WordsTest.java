package terrane.core.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

class WordsTest {
    private static final List<String> PARTS =
            List.of("a", "b", "7", " ", "-", "é", "“", "²", "字", "😀");
    private static final String WORD = "[\\p{L}\\p{N}]";

    private static String text(Random random, int lengthMax) {
        return random.ints(random.nextInt(lengthMax + 1), 0, PARTS.size())
                .mapToObj(PARTS::get)
                .collect(Collectors.joining());
    }

    private static List<Long> hashes(String text) {
        var hashes = new ArrayList<Long>();
        Words.hashes(text.getBytes(StandardCharsets.UTF_8), hashes::add);
        return hashes;
    }

    /// The second half is what lets a filter skip rows.
    @Test
    void termsAreFoundAsByTheMacroAndOnlyInTextsWithTheirWords() {
        var random = new Random(1);
        int found = 0;
        for (int i = 0; i < 20_000; i++) {
            var text = text(random, 30);
            var term = text(random, 3);
            var pattern =
                    (term.matches(WORD + ".*") ? "(?<!" + WORD + ")" : "")
                            + Pattern.quote(term)
                            + (term.matches(".*" + WORD) ? "(?!" + WORD + ")" : "");
            boolean isThere = !term.isEmpty() && Pattern.compile(pattern).matcher(text).find();
            assertThat(
                            Words.hasTerm(
                                    text.getBytes(StandardCharsets.UTF_8),
                                    term.getBytes(StandardCharsets.UTF_8)))
                    .as("'%s' in '%s'", term, text)
                    .isEqualTo(isThere);
            assertThat(!isThere || hashes(text).containsAll(hashes(term))).isTrue();
            found += isThere ? 1 : 0;
        }
        assertThat(found).isGreaterThan(1_000);
    }
}
