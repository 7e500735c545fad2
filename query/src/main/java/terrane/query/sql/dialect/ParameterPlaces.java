package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Token.Kind;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// What the text around `$1`, `$2`, … says about their types. Parameters are counted from 0.
@NullMarked
public final class ParameterPlaces {
    private static final Pattern FLOAT = Pattern.compile("(?i)::\\s*+float\\b");

    private final Map<Integer, String> casts = new HashMap<>();
    private final Set<Integer> quantified = new HashSet<>();
    private final Set<Integer> operands = new HashSet<>();
    private final String unquantified;

    public ParameterPlaces(String statement) {
        var sql = new TokenText(statement);
        int depth = 0;
        boolean isInItems = sql.token(0).is("SELECT");
        for (int i = 0; i < sql.size(); i++) {
            depth += sql.nesting(i);
            isInItems &= depth > 0 || !sql.token(i).is("FROM");
            var number = sql.token(i + 1);
            if (sql.token(i).isSymbol("$")
                    && number.kind() == Kind.NUMBER
                    && number.text().matches("[1-9][0-9]{0,4}")) {
                add(sql, i, Integer.parseInt(number.text()) - 1, isInItems && depth == 0);
            }
        }
        unquantified = sql.edited();
    }

    /// Writes `$1::FLOAT` as `$1::DOUBLE`: PostgreSQL's `FLOAT` has eight bytes, DuckDB's four.
    public static String withDoubles(String statement) {
        if (!FLOAT.matcher(statement).find()) {
            return statement;
        }
        var sql = new TokenText(statement);
        for (int i = 0; i < sql.size(); i++) {
            if (sql.token(i).isSymbol("$")
                    && sql.token(i + 2).isSymbol("::")
                    && sql.token(i + 3).is("FLOAT")
                    && !sql.token(i + 4).isSymbol("(")) {
                sql.replace(i + 3, i + 3, "DOUBLE");
            }
        }
        return sql.edited();
    }

    private void add(TokenText sql, int index, int parameter, boolean isInItems) {
        String type = sql.castType(index, index + 1);
        if (!type.isEmpty()) {
            casts.putIfAbsent(parameter, type);
            return;
        }
        var before = sql.token(index - 1);
        var next = sql.token(index + 2);
        if (sql.isQuantifier(index - 2) && next.isSymbol(")")) {
            quantified.add(parameter);
            sql.replace(index - 2, index - 2, "");
        }
        boolean isItem = isInItems && (before.is("SELECT") || before.isSymbol(","));
        if (isItem
                || before.isSymbol("+")
                || before.isSymbol("-")
                || next.isSymbol("+")
                || next.isSymbol("-")) {
            operands.add(parameter);
        }
    }

    /// The type to which it is cast, in lower case and without a length: `character varying[]`.
    public Optional<String> cast(int parameter) {
        return Optional.ofNullable(casts.get(parameter));
    }

    /// Whether it is the array in `ANY(…)` or `ALL(…)`.
    public boolean isQuantified(int parameter) {
        return quantified.contains(parameter);
    }

    /// Whether it is a column of the result, or is added or subtracted. There a constant in quotes
    /// has nothing from which it could take its type.
    public boolean needsType(int parameter) {
        return operands.contains(parameter);
    }

    /// The statement with `x = ($1)` for `x = ANY($1)`, in which `$1` has the type of an element.
    public String unquantified() {
        return unquantified;
    }
}
