package terrane.query.sql.analyze;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The elements of a list, the keys or values of a map, or a field of a structure or row.
///
/// @param position from 0
/// @param name empty but for the field of a structure
public record TypePart(int position, String name, SqlType type) {
    private static final Pattern NESTED =
            Pattern.compile("(STRUCT|TUPLE|MAP)\\((.*)\\)", Pattern.DOTALL);
    private static final Pattern NAMED =
            Pattern.compile("(?:\"((?:[^\"]|\"\")*+)\"|(\\S+)) (.*)", Pattern.DOTALL);

    /// @return none if the type is not nested
    public static List<TypePart> of(SqlType type) {
        if (type.isList()) {
            return List.of(new TypePart(0, "", type.element()));
        }
        var nested = NESTED.matcher(type.name());
        var parts = new ArrayList<TypePart>();
        for (String text : nested.matches() ? split(nested.group(2)) : List.<String>of()) {
            var named = NAMED.matcher(text);
            if (nested.group(1).equals("STRUCT") && named.matches()) {
                String quoted = named.group(1);
                String name = quoted == null ? named.group(2) : quoted.replace("\"\"", "\"");
                parts.add(new TypePart(parts.size(), name, new SqlType(named.group(3))));
            } else {
                parts.add(new TypePart(parts.size(), "", new SqlType(text)));
            }
        }
        return Collections.unmodifiableList(parts);
    }

    /// At the commas outside of quotes and parentheses.
    private static List<String> split(String text) {
        var parts = new ArrayList<String>();
        int start = 0;
        int depth = 0;
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (quote != 0) {
                quote = c == quote ? 0 : quote;
            } else if (c == '"' || c == '\'') {
                quote = c;
            } else if (c == '(' || c == ')') {
                depth += c == '(' ? 1 : -1;
            } else if (c == ',' && depth == 0) {
                parts.add(text.substring(start, i).strip());
                start = i + 1;
            }
        }
        parts.add(text.substring(start).strip());
        return parts;
    }

    /// The type of the part that DuckDB pairs with this one: by name if both have one.
    public Optional<SqlType> in(SqlType other) {
        return of(other).stream()
                .filter(each ->
                        (name.isEmpty() || each.name.isEmpty())
                                ? each.position == position
                                : each.name.equalsIgnoreCase(name))
                .map(TypePart::type)
                .findFirst();
    }
}
