package terrane.query.sql.analyze;

import terrane.query.sql.analyze.NameScope.Sources;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Writes an expression over `COLUMNS(…)` once for each column, and the columns of a star that
/// chooses, replaces or renames some. Then the rules see one type at a time, and scans can compute
/// it.
final class ColumnsExpansion {
    private final Analysis analysis;
    private final Sources sources;
    private final boolean isForced;

    /// @param isForced whether to do so also for `COLUMNS(…)` alone
    ColumnsExpansion(Analysis analysis, Sources sources, boolean isForced) {
        this.isForced = isForced;
        this.analysis = analysis;
        this.sources = sources;
    }

    void expand(QueryNode select) {
        select.conditions().forEach(this::expandCondition);
        if (select.items().stream().allMatch(item -> stars(item).findAny().isEmpty())) {
            return;
        }
        select.replaceItems(select.items().stream().flatMap(item -> named(item).stream()).toList());
    }

    /// @return whether the SELECT had such a star
    boolean expandAlteredStars(QueryNode select) {
        if (select.items().stream().noneMatch(ColumnsExpansion::isAlteredStar)) {
            return false;
        }
        select.replaceItems(
                select.items().stream().flatMap(item -> columns(item).stream()).toList());
        return true;
    }

    private static boolean isAlteredStar(Expr item) {
        return item.is(Kind.STAR)
                && !item.isPlainStar()
                && item.starReplacements().stream().noneMatch(each -> each.has(Kind.STAR));
    }

    /// An item stays as it is if DuckDB may refuse it.
    private List<Expr> columns(Expr item) {
        if (!isAlteredStar(item)) {
            return List.of(item);
        }
        var renaming = Expr.of(item.node().deepCopy().without("replace_list"));
        var choosing = Expr.of(renaming.unnamed().without("rename_list"));
        var fields = described(choosing, item);
        var names = described(renaming, item);
        var columns = new ArrayList<Expr>();
        for (var field : fields) {
            reference(choosing, field)
                    .map(column -> item.starReplacement(field.name()).orElse(column))
                    .ifPresent(value -> columns.add(Expr.of(value.node().deepCopy())));
        }
        var replaced = fields.stream().flatMap(each -> item.starReplacement(each.name()).stream());
        if (columns.isEmpty()
                || columns.size() != fields.size()
                || columns.size() != names.size()
                || replaced.count() != item.starReplacements().size()) {
            return List.of(item);
        }
        for (int i = 0; i < columns.size(); i++) {
            String own = fields.get(i).name();
            String name = names.get(i).name();
            item.starReplacedName(own)
                    .or(() -> Optional.of(name).filter(each -> !each.equals(own)))
                    .ifPresent(columns.get(i)::nameAs);
        }
        analysis.noteChange();
        return Collections.unmodifiableList(columns);
    }

    /// A condition must hold for all columns.
    private void expandCondition(Expr condition) {
        if (condition.isForm("CONJUNCTION_AND")) {
            condition.operands().forEach(this::expandCondition);
            return;
        }
        var copies = copies(condition);
        if (copies.size() == 1) {
            condition.become(copies.getFirst());
        } else if (!copies.isEmpty()) {
            String blanks = String.join(" AND ", Collections.nCopies(copies.size(), "a"));
            var all = analysis.binder().parse(blanks);
            for (int i = 0; i < copies.size(); i++) {
                all.operands().get(i).become(copies.get(i));
            }
            condition.become(all);
        }
    }

    /// The copies have the names that DuckDB would give them.
    private List<Expr> named(Expr item) {
        var copies = copies(item);
        if (copies.isEmpty()) {
            return List.of(item);
        }
        var star = stars(item).findFirst().orElseThrow();
        var heading = Expr.of(star.unnamed());
        item.alias().ifPresent(heading::nameAs);
        var names = described(heading, star);
        for (int i = 0; i < copies.size(); i++) {
            copies.get(i).nameAs(names.get(i).name());
        }
        return copies;
    }

    /// @return none if the expression can stay as it is, or must
    private List<Expr> copies(Expr expression) {
        var stars = stars(expression).toList();
        if (stars.isEmpty() || !stars.stream().allMatch(stars.getFirst()::isSameStar)) {
            return List.of();
        }
        var star = stars.getFirst();
        var fields = described(Expr.of(star.unnamed()), star);
        var copies = new ArrayList<Expr>();
        for (var field : fields) {
            var column = reference(star, field);
            if (column.isEmpty()) {
                return List.of();
            }
            var copy = Expr.of(expression.unnamed().deepCopy());
            stars(copy).toList().forEach(each -> each.become(column.get()));
            copies.add(copy);
        }
        analysis.noteChange();
        return Collections.unmodifiableList(copies);
    }

    private List<Field> described(Expr item, Expr star) {
        return analysis.types().described(item, visible(star));
    }

    private NameScope.Relation visible(Expr star) {
        return sources.relation(star.starRelation())
                .filter(_ -> !star.starRelation().isEmpty())
                .orElseGet(() -> new NameScope.Relation("", sources.all()));
    }

    /// @return empty if the name is not that of exactly one column
    private Optional<Expr> reference(Expr star, Field field) {
        long count =
                visible(star).fields().get().stream()
                        .filter(each -> each.isCalled(field.name()))
                        .count();
        if (count != 1 || !star.starReplacements().isEmpty()) {
            return Optional.empty();
        }
        var path = Stream.of(star.starRelation(), field.name()).filter(part -> !part.isEmpty());
        return Optional.of(Expr.column(path.toList()));
    }

    /// Those among the operands, however deep. `*COLUMNS(…)` is one list of arguments.
    private Stream<Expr> stars(Expr expression) {
        if (isForced && expression.isColumnsStar()) {
            return Stream.of(expression);
        }
        if (expression.is(Kind.STAR) || expression.isForm("OPERATOR_UNPACK")) {
            return Stream.empty();
        }
        return expression.operands().stream()
                .flatMap(each -> each.isColumnsStar() ? Stream.of(each) : stars(each));
    }
}
