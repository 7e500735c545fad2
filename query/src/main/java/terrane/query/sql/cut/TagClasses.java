package terrane.query.sql.cut;

import terrane.core.scan.RowExpr;
import terrane.query.sql.cut.lookup.LookupPartner;
import terrane.query.sql.cut.lookup.TagPartner;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.tag.TagUses;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.stream.Stream;

/// Lets a scan group by *classes* of a tag's values that the rest cannot tell apart, such as the
/// hosts of one owner in `JOIN owners USING (host) GROUP BY owner`.
final class TagClasses {
    /// Tells null from each text, and has no collation.
    private static final String TEXT = "coalesce(hex(encode(CAST(__value AS VARCHAR))), '-')";

    private final SelectSource source;
    private final FlatRelation relation;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final ScanFilter filter;

    /// Resolved; all that must have one value in a group, but for conditions.
    private final List<Expr> results;

    TagClasses(
            SelectSource source,
            CutScope scope,
            RowExprBuilder builder,
            ScanFilter filter,
            List<Expr> results) {
        this.source = source;
        this.relation = source.relation();
        this.scope = scope;
        this.builder = builder;
        this.filter = filter;
        this.results = results;
    }

    /// Whether some of the keys might be spared. This asks DuckDB nothing.
    boolean mayHelp(List<RowExpr> keys) {
        var uses = new TagUses(relation, scope);
        results.forEach(uses::add);
        var conditions =
                Stream.concat(filter.others().stream(), source.joinKeys(scope, filter).stream());
        return Stream.concat(results.stream(), conditions)
                .flatMap(each -> uses.tagsIn(each).stream())
                .anyMatch(tag -> !uses.isPlain(tag) && keys.contains(key(tag)));
    }

    /// Adds the queries that find the classes to the constants of the piece.
    void add(List<RowExpr> keys) {
        var partners =
                source.lookups().tagPartners().stream()
                        .filter(each -> each.partner().keys().stream().allMatch(this::canLookUp))
                        .toList();
        var uses = uses(partners);
        for (var tag : uses.withTerms().toList()) {
            if (!canLookUp(ownKey(tag)) || !uses.terms(tag).stream().allMatch(this::hasOwnTexts)) {
                uses.add(tag);
            }
        }
        for (var each : partners) {
            var tags =
                    each.partner().keys().stream()
                            .flatMap(key -> uses.tagsIn(key.own()).stream())
                            .filter(tag -> !uses.isPlain(tag))
                            .map(this::key)
                            .filter(keys::contains)
                            .toList();
            if (!tags.isEmpty()) {
                var rows = in("list_sort(list(__value))", joined(each.names()));
                var partner = each.partner();
                builder.classes(partner.keys(), partner::rows, rows, tags, false);
            }
        }
        for (var tag : uses.withTerms().filter(each -> keys.contains(key(each))).toList()) {
            var terms = uses.terms(tag).stream().map(relation::written).toList();
            builder.classes(
                    List.of(ownKey(tag)), filter::series, joined(terms), List.of(key(tag)), true);
        }
    }

    /// Without the equalities by which the partners are joined.
    private TagUses uses(List<TagPartner> partners) {
        var uses = new TagUses(relation, scope);
        results.forEach(uses::add);
        var equalities = partners.stream().flatMap(each -> each.equalities().stream()).toList();
        filter.othersWithout(equalities).forEach(uses::add);
        if (source.isFilled()) {
            Trees.conjuncts(source.select()).forEach(each -> uses.add(source.resolve(each)));
        }
        for (var join : source.joins()) {
            join.conditions().stream()
                    .flatMap(Trees::conjuncts)
                    .filter(each -> equalities.stream().noneMatch(each::isAt))
                    .forEach(each -> uses.add(source.resolve(each)));
            if (partners.stream().flatMap(each -> each.joins().stream()).noneMatch(join::isAt)) {
                join.usingColumns()
                        .forEach(name ->
                                relation.column(Expr.column(List.of(name))).ifPresent(uses::add));
            }
        }
        return uses;
    }

    private LookupPartner.Key ownKey(Expr tag) {
        return new LookupPartner.Key(tag, relation.written(tag), builder.sqlType(tag), true);
    }

    private boolean canLookUp(LookupPartner.Key key) {
        return builder.attempt(() -> builder.lookupKey(key), _ -> {}).isPresent();
    }

    private boolean hasOwnTexts(Expr term) {
        return builder.attempt(() -> builder.sqlType(term), _ -> {})
                .filter(TagPartner::hasOwnTexts)
                .isPresent();
    }

    private RowExpr key(Expr tag) {
        var label = LabelReads.name(tag, relation);
        return label.isPresent()
                ? new RowExpr.Label(label.get())
                : new RowExpr.Stored(relation.stored(tag).orElseThrow().id());
    }

    /// One text for the values of some expressions.
    private Expr joined(List<Expr> values) {
        var call = scope.binder().parse("concat_ws(':', '')");
        var texts = values.stream().map(value -> in(TEXT, value));
        return call.withCall("concat_ws", Stream.concat(call.arguments().stream(), texts).toList());
    }

    private Expr in(String template, Expr value) {
        return ScanConstants.inTemplate(template, value, scope);
    }
}
