package terrane.query.promql.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.query.promql.PromExpr;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Formats and describes queries.
class PromFormatterTest {
    private static final Pattern MATCHERS = Pattern.compile("matchers=\\[(.*?)], range");

    private final SplittableRandom random = new SplittableRandom(Long.getLong("terrane.seed", 1));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    a/b # why                         | a / b
                    SUM(rate(a[300]))BY(x,y)          | sum by (x, y) (rate(a[5m]))
                    a{z='1',b!~'\\n'}                | a{b!~"\\n",z="1"}
                    sum by()(a) + sum without()(a)    | sum(a) + sum without () (a)
                    a>BOOL on(x)group_left b          | a > bool on (x) group_left () b
                    a*ignoring()group_right(x)b       | a * ignoring () group_right (x) b
                    (a)[90m:] offset -8d @ 1.5        | (a)[1h30m:] @ 1.500 offset -8d
                    a[14d] offset 0s @ start()        | a[2w] @ start()
                    a[max(step(),1m)*2] anchored      | a[max(step(), 1m) * 2] anchored
                    -2^0x10 - -1e3 + inf + 90s        | -2 ^ 16 - -1000 + +Inf + 1m30s
                    {'a.b', 'c.d'='é'}                | {"c.d"="é",__name__="a.b"}
                    """)
    void aShortQueryHasOneLine(String query, String formatted) {
        assertThat(PromFormatter.format(query)).isEqualTo(formatted);
    }

    @Test
    void aLongQueryIsSplitIntoItsOperands() {
        var name = "x".repeat(50);
        assertThat(PromFormatter.format("topk by(a)(5,(rate(X[1m])/abs(X)))".replace("X", name)))
                .isEqualTo(
                        """
                        topk by (a) (
                          5,
                          (
                              rate(X[1m])
                            /
                              abs(X)
                          )
                        )\
                        """
                                .replace("X", name));
    }

    @Test
    void aWrongOrEndlessQueryIsRefused() {
        assertThatThrownBy(() -> PromFormatter.format("rate(a)"))
                .hasMessageContaining("1:8: parse error: expected (range vector)");
        assertThatThrownBy(() -> SyntaxDescription.of("1" + "+1".repeat(20_000)))
                .hasMessageContaining("too many operators");
    }

    @Test
    void theTreeHasPrometheusFields() {
        assertThat(SyntaxDescription.of("topk(3, round(a{b=~'c'} @ 2 offset (1m*2))) > -1"))
                .hasToString(
                        "{bool=false, lhs={expr={args=[{anchored=false, matchers=[{name=b, type==~,"
                            + " value=c}, {name=__name__, type==, value=a}], name=a, offset=120000,"
                            + " smoothed=false, startOrEnd=null, timestamp=2000,"
                            + " type=vectorSelector}], func={argTypes=[vector, scalar], name=round,"
                            + " returnType=vector, variadic=1}, type=call}, grouping=[], op=topk,"
                            + " param={type=numberLiteral, val=3}, type=aggregation,"
                            + " without=false}, matching=null, op=>, rhs={type=numberLiteral,"
                            + " val=-1}, type=binaryExpr}");
    }

    @Test
    void formattingKeepsTheMeaningAndChangesNothingTheSecondTime() {
        int valid = 0;
        for (int round = 0; round < 300 * Integer.getInteger("terrane.rounds", 1); round++) {
            var query = vector(3);
            String meaning;
            try {
                meaning = meaning(query);
            } catch (TerraneException.Rejected e) {
                assertThatThrownBy(() -> PromFormatter.format(query)).hasMessage(e.text());
                continue;
            }
            var formatted = PromFormatter.format(query);
            assertThat(meaning(formatted)).as(query).isEqualTo(meaning);
            assertThat(PromFormatter.format(formatted)).as(query).isEqualTo(formatted);
            assertThat(SyntaxDescription.of(query)).containsKey("type");
            valid++;
        }
        assertThat(valid).isGreaterThan(150);
    }

    /// The checked expression, with the matchers of each selector in order.
    private static String meaning(String query) {
        PromExpr expression = PromParser.parse(query, new TimeRange(5_000, 905_000), 15_000);
        return MATCHERS.matcher(expression.toString().replace("\n", "\\n"))
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                Arrays.stream(found.group(1).split(", ", -1))
                                        .sorted()
                                        .toList()
                                        .toString()));
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String vector(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(9)) {
            case 0 -> selector() + modifiers();
            case 1 -> any("(", "-(", "+(") + vector(depth - 1) + any(")", " # ) \n)");
            case 2 -> vector(depth - 1) + operator() + matching() + vector(depth - 1);
            case 3 -> any("", "-", "- -") + vector(depth - 1) + operator() + scalar(depth - 1);
            case 4 -> vector(depth - 1) + any(" or ", " AND on(a) ", " unless ") + vector(0);
            case 5 ->
                    any("sum(", "MAX by(a,'b.c')(", "topk without()(2,", "count_values('v',")
                            + vector(depth - 1)
                            + ")";
            case 6 -> "rate(%s[%s]%s)".formatted(selector(), duration(), modifiers());
            case 7 ->
                    "holt_winters((%s)[%s:%s]%s,.5,%s)"
                            .formatted(
                                    vector(depth - 1),
                                    duration(),
                                    any("", duration()),
                                    any("", " offset 1h @ end()"),
                                    scalar(0));
            default -> "label_join(%s,'a',%s,)".formatted(vector(depth - 1), text());
        };
    }

    private String scalar(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(4)) {
            case 0 -> any("1", "-0", "017", "0x1d", "1e-9", "1_0", "Inf", "-nan", "1h1ms", "-0s");
            case 1 -> any("-", "") + scalar(depth - 1) + operator() + scalar(depth - 1);
            case 2 -> any("(", "scalar(vector(") + scalar(depth - 1) + any(")", "))");
            default -> any("pi()", "time()", "step()", "min_of(1,2)", "999999999y");
        };
    }

    private String selector() {
        return any("up", "a:b{}", "sum{a=%s}", "{'x.y',z!=%s}", "x{z=~'a|b','é'!=%s,a!~''}")
                .replace("%s", text());
    }

    private String text() {
        return any(
                "'\"'",
                "`a\\b`",
                "\"\\x01\\u00a0\\t😀\\U000e0001\"",
                "'" + "long".repeat(20) + "'");
    }

    private String duration() {
        return any("5m", "90", "1.0015", "1y1d", "2*step()", "MIN(1m,(2+3)^2)", "-1+range()");
    }

    private String modifiers() {
        return any("", "", " anchored", " smoothed")
                + any("", "", " offset -1w", " offset --5", " offset -(1m+1)", " offset step()")
                + any("", "", " @ -1.0004", " @ start()", " @ (1+2)", " @ 1m");
    }

    private String operator() {
        return any("+", "-", "*", " / ", "%", "^", " atan2 ", "==bool ", " < bool ", "</");
    }

    private String matching() {
        return any("", "", "on()", "ignoring(a)", "ignoring()group_left(b)", "on(a)group_right()")
                + any(" ", " ", " ", " fill(0) ", " fill_left(1)fill_right(inf) ");
    }
}
