package terrane.query.sql.analyze;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Supplier;

/// A column of a relation or of a query's result. Its name and type are found only when a rule
/// needs them, because DuckDB may have to be asked.
public final class Field {
    private final Supplier<String> name;
    private final Supplier<Typed> typed;

    /// Whether the name is the text of an expression, such as `sum(v)`.
    private final boolean isUnnamed;

    private Field(Supplier<String> name, boolean isUnnamed, Supplier<Typed> typed) {
        this.name = name;
        this.isUnnamed = isUnnamed;
        this.typed = typed;
    }

    static Field named(String name, Supplier<Typed> typed) {
        return new Field(() -> name, false, new Lazy<>(typed));
    }

    static Field unnamed(Supplier<String> heading, Supplier<Typed> typed) {
        return new Field(new Lazy<>(heading), true, new Lazy<>(typed));
    }

    public String name() {
        return name.get();
    }

    public Typed typed() {
        return typed.get();
    }

    public SqlType type() {
        return typed().type();
    }

    /// False if the name may be a text with a table's, which planning replaces.
    boolean keepsName() {
        return !isUnnamed
                || (!name().contains("SELECT") && name().indexOf('.') == name().lastIndexOf('.'));
    }

    boolean isCalled(String wanted) {
        boolean isWord = isUnnamed && wanted.matches("[\\pL_]\\w*");
        return !isWord && name().equalsIgnoreCase(wanted);
    }

    Field withTyped(Supplier<Typed> other) {
        return new Field(name, isUnnamed, new Lazy<>(other));
    }

    /// The columns of a result as a relation has them: the first ones under the given names, and a
    /// repeated name with a number, as in DuckDB.
    static List<Field> renamed(List<Field> fields, List<String> names) {
        var taken = new HashSet<String>();
        var renamed = new ArrayList<Field>();
        for (var field : fields) {
            boolean isGiven = renamed.size() < names.size();
            if (field.isUnnamed && !isGiven) {
                renamed.add(field);
                continue;
            }
            String wanted = isGiven ? names.get(renamed.size()) : field.name();
            String name = wanted;
            for (int i = 1; !taken.add(TableReference.lower(name)); i++) {
                name = wanted + "_" + i;
            }
            renamed.add(named(name, field.typed));
        }
        return renamed;
    }
}
