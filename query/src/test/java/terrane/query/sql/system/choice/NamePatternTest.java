package terrane.query.sql.system.choice;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Random;
import java.util.stream.Collectors;

class NamePatternTest {
    private static String text(Random random, String... parts) {
        return random.ints(random.nextInt(6), 0, parts.length)
                .mapToObj(i -> parts[i])
                .collect(Collectors.joining());
    }

    @Test
    void agreesWithRegularExpressions() {
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String pattern = text(random, "a", "😀", "%", "%", "_", "\\_");
            String name = text(random, "a", "😀", "_");
            String regex = pattern.replaceAll("(?<!\\\\)_", ".").replace("%", ".*");

            assertThat(new NamePattern(pattern).test(name))
                    .as("%s in %s", pattern, name)
                    .isEqualTo(name.matches(regex));
        }
    }
}
