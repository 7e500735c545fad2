package terrane.cli.cases;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates valid expressions over the columns of [ExpressionPropertyTest]. In the text, `@`
/// stands before each column, and `«…»` around each operand.
final class RandomExpressions {
    private static final Pattern PLACEHOLDER = Pattern.compile("<(\\w+)>");

    /// Forms by the type of their value; `<type>` is an operand of that type.
    private static final Map<String, List<String>> FORMS =
            Map.of(
                    "int",
                    forms(
                            """
                            <int> / 2; <int> / -3; 100 / nullif(<int>, 0); <int> + <int>; <int> * 3
                            <int> % 4; abs(<int>); <real>::INT; <decimal>::BIGINT; length(<text>)
                            hour(<time>); extract(day FROM <time>); date_part('minute', <time>)
                            month(<date>); <date> - <date>; <time>::BIGINT % 1000003
                            to_unixtime(<time>) % 86400; greatest(<int>, <int>)
                            """),
                    "real",
                    forms(
                            """
                            <real> / 2; <int> / 2.0::DOUBLE; <real> + <int>; <int>::DOUBLE / 4
                            <decimal>::DOUBLE; floor(<real>); <decimal> / 4; <int> / 2.5
                            """),
                    "decimal",
                    forms("<decimal> + <int>; -<decimal>; <real>::DECIMAL(18, 2); <int> * 1.5"),
                    "time",
                    forms(
                            """
                            <time> + INTERVAL '1 day'; <time> - INTERVAL '1 month'
                            <time> + INTERVAL '90 minutes'
                            date_add(<time>, INTERVAL 250 MILLISECOND)
                            date_sub(<time>, '1 day'); date_bin('15 minutes', <time>)
                            date_trunc('day', <time>); date_trunc('month', <time>, 'Asia/Kathmandu')
                            <date>::TIMESTAMP; <time>::TIMESTAMP(0); <time>::TIMESTAMP(3)
                            <time>::TIMESTAMP(9); greatest(<time>, <time>)
                            """),
                    "date",
                    forms("<time>::DATE; <date> + 1; last_day(<date>); make_date(2025, 3, 30)"),
                    "text",
                    forms(
                            """
                            date_format(<time>, '%F %T%.9f'); date_format(<date>, '%F %T')
                            <int>::STRING; <time>::STRING; upper(<text>); <text> || '_'
                            """),
                    "truth",
                    forms(
                            """
                            <text> LIKE 'a\\_b%'; <text> LIKE @p; <text> NOT ILIKE @p; <int> = '7'
                            <int> = '6.6'; <time> >= '2025-03-30 03:00:00'; <time> < <time>
                            <time> < DATE '2025-03-31'; <time> >= <date>; <int> / 2 = 3
                            <time> BETWEEN '1969-12-31' AND TIMESTAMP '2025-10-26 02:30:00'
                            """));

    private static final Map<String, List<String>> LEAVES =
            Map.of(
                    "int", forms("@i; @n; 7"),
                    "real", forms("@d"),
                    "decimal", forms("@m"),
                    "time", forms("@t0; @ts; @t6; @t9; TIMESTAMP '2025-03-29 02:30:00'"),
                    "date", forms("@dt; DATE '2025-10-26'"),
                    "text", forms("@s"));

    private final Dice dice;

    RandomExpressions(Dice dice) {
        this.dice = dice;
    }

    private static List<String> forms(String text) {
        return List.of(text.strip().split("; |\n", -1));
    }

    String next() {
        var type = dice.pick("int", "int", "real", "decimal", "time", "date", "text", "truth");
        return expand(type, 1 + dice.below(3));
    }

    private String expand(String type, int depth) {
        var form = dice.pick((depth == 0 ? LEAVES : FORMS).getOrDefault(type, List.of()));
        return PLACEHOLDER
                .matcher(form)
                .replaceAll(operand ->
                        Matcher.quoteReplacement(
                                "«" + expand(operand.group(1), dice.below(depth)) + "»"));
    }
}
