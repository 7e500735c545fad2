package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Gives a value to each parameter in whose place a query needs a constant that is not null, so
/// that it can be described. Parameters are counted from 0.
@NullMarked
public final class ParameterSamples {
    private static final Pattern PERCENTILE = Pattern.compile("(?i)percentile|quantile");

    private static final Sample NUMBER = new Sample("1", "DOUBLE");
    private static final Sample FRACTIONS = new Sample("[1]", "DOUBLE[]");
    private static final Sample INTERVAL = new Sample("INTERVAL '1 second'", "INTERVAL");
    private static final Sample DURATION = new Sample("'1s'", "VARCHAR");

    private final String statement;
    private final Map<Integer, Sample> samples = new HashMap<>();

    /// The tokens `$` of the parameters.
    private final List<Integer> places = new ArrayList<>();

    private int count;

    /// @param type as DuckDB calls it
    public record Sample(String constant, String type) {}

    /// @param offset stands for the distance of a window's frame
    private ParameterSamples(String statement, Sample offset) {
        this.statement = statement;
        var sql = new TokenText(statement);
        for (int i = 0; i < sql.size(); i++) {
            var number = sql.token(i + 1);
            if (sql.token(i).isSymbol("$")
                    && number.kind() == Kind.NUMBER
                    && number.text().matches("[1-9][0-9]{0,4}")) {
                int parameter = parameterAt(sql, i);
                places.add(i);
                count = Math.max(count, parameter + 1);
                sampleAt(sql, i, offset).ifPresent(sample -> samples.put(parameter, sample));
            }
        }
    }

    /// The choices that may fit a statement, the likeliest first; none if it has no parameters.
    ///
    /// @param statement with `?` or `$1`, `$2`, …
    public static List<ParameterSamples> choices(String statement) {
        String numbered = SqlParameters.numbered(statement);
        var forTimes = new ParameterSamples(numbered, INTERVAL);
        if (!forTimes.samples.containsValue(INTERVAL)) {
            return forTimes.count == 0 ? List.of() : List.of(forTimes);
        }
        return List.of(forTimes, new ParameterSamples(numbered, NUMBER));
    }

    private static int parameterAt(TokenText sql, int index) {
        return Integer.parseInt(sql.token(index + 1).text()) - 1;
    }

    private static Optional<Sample> sampleAt(TokenText sql, int index, Sample offset) {
        int open = sql.opening(index);
        if (Stream.of("PRECEDING", "FOLLOWING").anyMatch(sql.token(index + 2)::is)) {
            boolean isRange = sql.within(open).stream().anyMatch(i -> sql.token(i).is("RANGE"));
            return isRange ? Optional.of(offset) : Optional.empty();
        }
        if (Stream.of("RANGE", "ALIGN").anyMatch(sql.token(index - 1)::is)
                && !sql.token(index + 2).isSymbol("::")) {
            return Optional.of(DURATION);
        }
        while (open > 0 && (sql.token(open - 1).is("CAST") || sql.nesting(open - 1) > 0)) {
            open = sql.opening(open);
        }
        var function = sql.token(open - 1);
        return Optional.of(sql.castType(index, index + 1).endsWith("[]") ? FRACTIONS : NUMBER)
                .filter(_ ->
                        function.kind() == Kind.WORD && PERCENTILE.matcher(function.text()).find());
    }

    public int count() {
        return count;
    }

    public Optional<Sample> sample(int parameter) {
        return Optional.ofNullable(samples.get(parameter));
    }

    public boolean hasSamples() {
        return !samples.isEmpty();
    }

    /// The statement with the samples.
    ///
    /// @param others gives the text for each other parameter
    public String bind(IntFunction<String> others) {
        return with(each -> sample(each).map(Sample::constant).orElseGet(() -> others.apply(each)));
    }

    /// The statement with NULL for every parameter.
    public String withNulls() {
        return with(_ -> "NULL");
    }

    private String with(IntFunction<String> texts) {
        var sql = new TokenText(statement);
        for (int index : places) {
            sql.replace(index, index + 1, " " + texts.apply(parameterAt(sql, index)) + " ");
        }
        return sql.edited();
    }
}
