package terrane.metasrv.admin;

import terrane.core.RegionId;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.And;
import terrane.core.partition.PartitionExpr.Comparison;
import terrane.core.partition.PartitionExpr.Or;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.Table;
import terrane.core.table.TableRoute;
import terrane.core.table.TableRoute.RegionRoute;

import tools.jackson.databind.node.ObjectNode;

import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/// Writes the route of a table exactly as GreptimeDB does, byte for byte: the order of the keys
/// matters.
final class RouteDocument {
    private RouteDocument() {}

    /// @param followers the follower of each region, if it has one
    static String of(Table table, TableRoute route, Map<RegionId, TableRoute.Leader> followers) {
        var document = AdminJson.object().put("type", "physical");
        var regions = document.putArray("region_routes");
        for (var region : route.regions()) {
            var follower = Optional.ofNullable(followers.get(region.region()));
            regions.add(region(table, region, follower));
        }
        return AdminJson.write(document.put("version", route.version()));
    }

    private static ObjectNode region(
            Table table, RegionRoute route, Optional<TableRoute.Leader> follower) {
        var node = AdminJson.object();
        var region = node.putObject("region");
        region.put("id", AdminJson.unsigned(route.region().value())).put("name", "");
        var partition = region.putObject("partition");
        var columns = partition.putArray("column_list");
        var values = partition.putArray("value_list");
        if (table.partitions().regions().isEmpty()) {
            values.add("\"MaxValue\"");
        } else {
            table.partitions().columns().forEach(columns::add);
            var expr = table.share(route.region()).orElseThrow();
            values.add(AdminJson.write(expr(table, expr)));
        }
        region.putObject("attrs");
        if (route.leader().isPresent()) {
            peer(node.putObject("leader_peer"), route.leader().get());
        } else {
            node.putNull("leader_peer");
        }
        var followers = node.putArray("follower_peers");
        follower.ifPresent(peer -> peer(followers.addObject(), peer));
        return route.handingOver() ? node.put("leader_state", "downgrading") : node;
    }

    private static void peer(ObjectNode node, TableRoute.Leader peer) {
        node.put("id", AdminJson.unsigned(peer.node().peer().value()))
                .put("addr", peer.address().toString());
    }

    private static ObjectNode expr(Table table, PartitionExpr expr) {
        var node = AdminJson.object();
        var inner = node.putObject("Expr");
        switch (expr) {
            case And and -> {
                inner.set("lhs", expr(table, and.lhs()));
                inner.put("op", "And").set("rhs", expr(table, and.rhs()));
            }
            case Or or -> {
                inner.set("lhs", expr(table, or.lhs()));
                inner.put("op", "Or").set("rhs", expr(table, or.rhs()));
            }
            case PartitionExpr.HashRange range -> {
                inner.putObject("lhs")
                        .put(
                                range.hash().isOfBatches() ? "Batch" : "Hash",
                                table.schema()
                                        .column(range.hash().leadId())
                                        .map(Column::name)
                                        .orElse(""));
                inner.put("op", "Between")
                        .putArray("rhs")
                        .add(HexFormat.of().toHexDigits(range.first()))
                        .add(HexFormat.of().toHexDigits(range.last()));
            }
            case Comparison c -> {
                inner.putObject("lhs").put("Column", c.column());
                inner.put("op", c.operator().label());
                inner.putObject("rhs").set("Value", value(table, c));
            }
        }
        return node;
    }

    /// `{"String":"h"}`, `{"Int32":5}`: the type's name, then the value.
    private static ObjectNode value(Table table, Comparison comparison) {
        var type = table.schema().column(comparison.column()).orElseThrow().type();
        return switch (comparison.value()) {
            case Literal.Text text -> AdminJson.object().put(type.label(), text.value());
            case Literal.Real real -> AdminJson.object().put(type.label(), real.value());
            case Literal.Whole whole -> whole(type, whole.value());
        };
    }

    private static ObjectNode whole(ColumnType type, long value) {
        if (type == ColumnType.BOOLEAN) {
            return AdminJson.object().put(type.label(), value != 0);
        }
        return type == ColumnType.UINT64
                ? AdminJson.object().put(type.label(), AdminJson.unsigned(value))
                : AdminJson.object().put(type.label(), value);
    }
}
