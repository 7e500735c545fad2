package terrane.query.sql.guard;

import org.jspecify.annotations.Nullable;

import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Keeps constant intervals of one query apart that are equal but not the same, such as a month and
/// 30 days. DuckDB would take `ts + INTERVAL '1 month'` for `ts + INTERVAL '30 days'`, and compute
/// only one of them.
///
/// The first stays a constant. Each other one is made to depend on the operand beside it.
public final class EqualIntervals {
    /// These also read a text as an interval.
    private static final Set<String> OF_TIMES =
            Set.of("+", "-", "add", "subtract", "date_add", "date_sub", "date_bin", "time_bucket");

    private static final Pattern CONSTRUCTOR = Pattern.compile("to_([a-z]+s|millennia)");

    private final UnaryOperator<Expr> textReader;
    private final Variants besideTimes = new Variants(span -> Expr.call("__months", span));
    private final Variants others = new Variants(span -> span);

    /// The intervals that have been met.
    private static final class Variants {
        private final UnaryOperator<Expr> difference;
        private final Map<String, List<String>> byLength = new HashMap<>();
        private @Nullable Expr first;

        /// @param difference what tells equal ones apart
        Variants(UnaryOperator<Expr> difference) {
            this.difference = difference;
        }

        /// 0 for the first variant of its length. DuckDB is asked only if there are several.
        int number(Expr span, Binder binder) {
            if (first == null) {
                first = Expr.of(span.node().deepCopy());
                return 0;
            }
            var _ = add(first, binder);
            return add(span, binder);
        }

        private int add(Expr span, Binder binder) {
            var length = binder.value(Expr.call("normalized_interval", span));
            var variant = binder.value(difference.apply(span));
            if (length.isEmpty() || variant.isEmpty()) {
                return 0;
            }
            var known = byLength.computeIfAbsent(length.get(), _ -> new ArrayList<>());
            if (!known.contains(variant.get())) {
                known.add(variant.get());
            }
            return known.indexOf(variant.get());
        }
    }

    /// @param textReader makes an interval of a text
    public EqualIntervals(UnaryOperator<Expr> textReader) {
        this.textReader = textReader;
    }

    /// Before the rule of the expression.
    public void keepApart(Expr expression, Site site) {
        boolean usesValues =
                site.binder().functions().pure().contains(expression.function())
                        || expression.is(Kind.CASE)
                        || expression.isForm("OPERATOR_COALESCE");
        if (!usesValues) {
            return;
        }
        var operands = expression.operands();
        var spans = operands.stream().filter(each -> maySpan(each, expression, site)).toList();
        if (spans.isEmpty()) {
            return;
        }
        operands.stream()
                .filter(each -> !each.isLambda() && varies(each, site))
                .findFirst()
                .ifPresent(
                        beside -> spans.forEach(span -> keepApart(span, beside, expression, site)));
    }

    private void keepApart(Expr operand, Expr beside, Expr parent, Site site) {
        var span = textReader.apply(operand);
        boolean isBesideTime = OF_TIMES.contains(parent.function()) && isTime(beside, site);
        if (operand.text().isPresent() && !isBesideTime) {
            return;
        }
        // Rules take the days of a zone apart themselves, but for those of `time_bucket`.
        boolean hasZone = parent.function().equals("time_bucket") && parent.arguments().size() > 2;
        int number = (isBesideTime && !hasZone ? besideTimes : others).number(span, site.binder());
        if (number > 0) {
            var variant =
                    site.binder()
                            .parse("CASE WHEN hash(0) = %d THEN 0 ELSE 0 END".formatted(number));
            variant.operands().getFirst().operands().getFirst().argument(0).become(beside);
            variant.branches().forEach(branch -> branch.become(span));
            site.replace(operand, variant);
        }
    }

    /// The constant that an interval was before it was kept apart; any other as it is.
    public static Expr original(Expr interval) {
        boolean isVariant =
                interval.is(Kind.CASE)
                        && interval.branches().size() == 2
                        && interval.operands().getFirst().operands().stream()
                                .anyMatch(each -> each.function().equals("hash"))
                        && interval.branches().getFirst().equals(interval.branches().getLast());
        return isVariant ? interval.branches().getFirst() : interval;
    }

    private static boolean isTime(Expr value, Site site) {
        return site.binds(value)
                && (site.type(value).isTimestamp() || site.type(value).equals(SqlType.DATE));
    }

    private static boolean maySpan(Expr operand, Expr parent, Site site) {
        return operand.text().isPresent()
                ? OF_TIMES.contains(parent.function())
                : site.binder().isConstant(operand)
                        && makesInterval(operand)
                        && site.binds(operand)
                        && site.type(operand).equals(SqlType.INTERVAL);
    }

    private static boolean makesInterval(Expr part) {
        return (part.is(Kind.CAST) && part.typeName().equalsIgnoreCase("INTERVAL"))
                || CONSTRUCTOR.matcher(part.function()).matches()
                || part.operands().stream().anyMatch(EqualIntervals::makesInterval);
    }

    private static boolean varies(Expr part, Site site) {
        return part.is(Kind.COLUMN_REF)
                || part.is(Kind.WINDOW)
                || site.binder().functions().aggregates().contains(part.function())
                || part.operands().stream().anyMatch(each -> varies(each, site));
    }
}
