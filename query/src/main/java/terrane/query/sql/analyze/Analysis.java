package terrane.query.sql.analyze;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;

import java.util.IdentityHashMap;
import java.util.Optional;

/// What the [Analyzer] has found in one query.
public final class Analysis {
    private final Binder binder;
    private final TypeResolver types;
    private final IdentityHashMap<JsonNode, Site> selects = new IdentityHashMap<>();
    private Optional<Expr> untyped = Optional.empty();
    private int changeCount;

    Analysis(Binder binder) {
        this.binder = binder;
        this.types = new TypeResolver(binder);
    }

    public boolean isChanged() {
        return changeCount > 0;
    }

    /// The first expression whose type a rule needed in vain. Such a query must not run.
    public Optional<Expr> untyped() {
        return untyped;
    }

    Binder binder() {
        return binder;
    }

    TypeResolver types() {
        return types;
    }

    int changeCount() {
        return changeCount;
    }

    void noteChange() {
        changeCount++;
    }

    void lacksType(Expr expression) {
        untyped = untyped.or(() -> Optional.of(expression));
    }

    void noteSelect(QueryNode select, Site site) {
        selects.put(select.node(), site);
    }

    /// The place of the items of a SELECT that was analyzed.
    Optional<Site> siteOf(QueryNode select) {
        return Optional.ofNullable(selects.get(select.node()));
    }

    Optional<Site> itemsOf(QueryNode query) {
        return siteOf(query).filter(_ -> query.items().stream().noneMatch(SelectItems::isSeveral));
    }
}
