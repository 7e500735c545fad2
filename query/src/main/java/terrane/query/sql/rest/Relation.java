package terrane.query.sql.rest;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.ColumnType;
import terrane.query.execute.rest.Step;
import terrane.query.execute.rest.Term;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Steps over the rows of a piece, and the columns that they give.
record Relation(List<Step> steps, List<String> names, List<ColumnType> types) {
    Relation {
        unless(
                names.stream().map(Relation::fold).distinct().count() == names.size(),
                "two columns have the same name");
    }

    /// DuckDB ignores the case of ASCII letters only.
    private static String fold(String name) {
        char[] letters = name.toCharArray();
        for (int i = 0; i < letters.length; i++) {
            letters[i] = letters[i] < 0x80 ? Character.toLowerCase(letters[i]) : letters[i];
        }
        return new String(letters);
    }

    static boolean isSameName(String a, String b) {
        return a.equalsIgnoreCase(b) && fold(a).equals(fold(b));
    }

    Term.Column column(int place) {
        return new Term.Column(place, types.get(place));
    }

    Optional<Term.Column> column(String name) {
        return IntStream.range(0, names.size())
                .filter(place -> isSameName(names.get(place), name))
                .mapToObj(this::column)
                .findFirst();
    }
}
