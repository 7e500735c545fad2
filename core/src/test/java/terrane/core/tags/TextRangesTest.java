package terrane.core.tags;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

class TextRangesTest {
    /// UTF-16 would sort the last two the other way round.
    private static final List<String> LETTERS = List.of("", "\0", "a", "b", "\uFFFD", "😀");

    private static final List<String> TEXTS =
            LETTERS.stream()
                    .flatMap(first -> LETTERS.stream().map(second -> first + second))
                    .distinct()
                    .toList();

    private final Random random = new Random(1);

    private record Sample(TextRanges ranges, Predicate<String> has) {}

    @Test
    void setsHaveTheTextsThatTheirPartsSay() {
        for (int round = 0; round < 2_000; round++) {
            var sample = sample(3);
            var ranges = sample.ranges();
            var moved = ranges.behind(utf8("k"));

            assertThat(TEXTS.stream().filter(text -> ranges.contains(utf8(text))))
                    .as("%s", ranges)
                    .containsExactlyElementsOf(TEXTS.stream().filter(sample.has()).toList());
            assertThat(TEXTS)
                    .allMatch(text -> moved.contains(utf8("k" + text)) == sample.has().test(text))
                    .noneMatch(text -> moved.contains(utf8("j" + text)))
                    .noneMatch(text -> moved.contains(utf8("l" + text)));
            assertThat(ranges.or(ranges.complement())).isEqualTo(TextRanges.ALL);
            assertThat(ranges.and(ranges.complement())).isEqualTo(TextRanges.NONE);
        }
    }

    @Test
    void aPrefixMayEndWithTheGreatestByte() {
        var ranges = TextRanges.beginningWith(new byte[] {1, -1});

        assertThat(ranges.contains(new byte[] {1, -1, -1})).isTrue();
        assertThat(ranges.end(0)).containsExactly(2);
        assertThat(TextRanges.beginningWith(new byte[] {-1}).end(0)).isNull();
    }

    private Sample sample(int depth) {
        if (depth == 0 || random.nextInt(4) == 0) {
            return simple(TEXTS.get(random.nextInt(TEXTS.size())));
        }
        var a = sample(depth - 1);
        var b = sample(depth - 1);
        return switch (random.nextInt(3)) {
            case 0 -> new Sample(a.ranges().and(b.ranges()), a.has().and(b.has()));
            case 1 -> new Sample(a.ranges().complement(), a.has().negate());
            default ->
                    new Sample(
                            TextRanges.union(Stream.of(a.ranges(), b.ranges())),
                            a.has().or(b.has()));
        };
    }

    private Sample simple(String text) {
        return switch (random.nextInt(4)) {
            case 0 -> new Sample(TextRanges.equalTo(text), text::equals);
            case 1 -> new Sample(TextRanges.lessThan(text), each -> compare(each, text) < 0);
            case 2 -> new Sample(TextRanges.greaterThan(text), each -> compare(each, text) > 0);
            default -> new Sample(TextRanges.beginningWith(text), each -> each.startsWith(text));
        };
    }

    private static int compare(String one, String other) {
        return Arrays.compareUnsigned(utf8(one), utf8(other));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
