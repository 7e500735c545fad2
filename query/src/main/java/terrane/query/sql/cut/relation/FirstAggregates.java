package terrane.query.sql.cut.relation;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Aggregates that read only the first rows of each group in one order, such as `(array_agg(v ORDER
/// BY ts DESC))[1:3]`. All other rows may then be missing.
///
/// @param groups as written, and maybe finer than those of the SELECT
public record FirstAggregates(List<Expr> groups, List<Order> orders, long count) {
    /// @param key as written
    public record Order(Expr key, boolean isDescending, boolean hasNullsFirst) {
        static Order of(JsonNode order) {
            return new Order(
                    Expr.of(order.path("expression")),
                    Trees.isDescending(order),
                    Trees.hasNullsFirst(order));
        }

        Order reversed() {
            return new Order(key, !isDescending, !hasNullsFirst);
        }
    }

    /// What one call reads.
    private record Need(Expr call, List<Order> orders, long count) {}

    /// @return empty unless all aggregates of a SELECT are such
    public static Optional<FirstAggregates> of(QueryNode select, CutScope scope) {
        var parts = Trees.results(select).stream().flatMap(Trees::parts).toList();
        var needs = parts.stream().flatMap(part -> need(part).stream()).toList();
        boolean fits =
                !needs.isEmpty()
                        && Trees.hasPlainGroups(select)
                        && needs.stream().map(Need::orders).distinct().count() == 1
                        && parts.stream().allMatch(part -> isKnown(part, needs, scope));
        if (!fits) {
            return Optional.empty();
        }
        var groups = new ArrayList<Expr>();
        select.groups().forEach(key -> groups.add(Trees.itemAt(select, key).orElse(key)));
        if (select.isGroupedByAll()) {
            select.items().forEach(item -> besideAggregates(item, scope).forEach(groups::add));
        }
        long count = needs.stream().mapToLong(Need::count).max().orElseThrow();
        return Optional.of(new FirstAggregates(groups, needs.getFirst().orders(), count));
    }

    private static boolean isKnown(Expr part, List<Need> needs, CutScope scope) {
        return Trees.isAggregate(part, scope.functions())
                ? needs.stream().anyMatch(need -> need.call().isAt(part))
                : Trees.isPure(part, scope.functions());
    }

    private static Stream<Expr> besideAggregates(Expr part, CutScope scope) {
        if (!Trees.hasAggregate(part, scope.functions())) {
            return Stream.of(part);
        }
        return Trees.isAggregate(part, scope.functions())
                ? Stream.empty()
                : part.operands().stream().flatMap(each -> besideAggregates(each, scope));
    }

    private static Optional<Need> need(Expr part) {
        if (part.isForm("ARRAY_EXTRACT") || part.isForm("ARRAY_SLICE")) {
            return ofList(part.operands());
        }
        if (!isPlainCall(part)) {
            return Optional.empty();
        }
        var orders = orders(part);
        return switch (part.function() + ":" + part.arguments().size() + ":" + part.isOrdered()) {
            case "first:1:true" -> Optional.of(new Need(part, orders, 1));
            case "last:1:true" ->
                    Optional.of(new Need(part, orders.stream().map(Order::reversed).toList(), 1));
            case "min:2:false", "max:2:false" -> {
                var order = new Order(part.argument(0), part.function().equals("max"), false);
                yield place(part.argument(1)).map(count -> new Need(part, List.of(order), count));
            }
            default -> Optional.empty();
        };
    }

    /// @param operands a list, and the place of an element or those of a slice
    private static Optional<Need> ofList(List<Expr> operands) {
        var all = operands.getFirst();
        boolean fits =
                operands.size() <= 3
                        && isPlainCall(all)
                        && all.function().matches("array_agg|list")
                        && all.isOrdered()
                        && operands.stream().skip(1).allMatch(each -> place(each).isPresent());
        return place(operands.getLast())
                .filter(_ -> fits)
                .map(count -> new Need(all, orders(all), count));
    }

    private static boolean isPlainCall(Expr call) {
        return call.is(Expr.Kind.FUNCTION)
                && !call.isDistinct()
                && !call.hasNamedArgument()
                && Stream.of("filter", "export_state").noneMatch(call.node()::has);
    }

    private static List<Order> orders(Expr call) {
        return call.node().path("order_bys").path("orders").valueStream().map(Order::of).toList();
    }

    /// From 1 on; others count from the end.
    private static Optional<Long> place(Expr constant) {
        return constant.digits().filter(text -> text.matches("[1-9]\\d{0,8}")).map(Long::parseLong);
    }
}
