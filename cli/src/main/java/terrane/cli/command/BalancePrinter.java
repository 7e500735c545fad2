package terrane.cli.command;

import terrane.cli.output.TextTable;
import terrane.cli.output.TextTable.Align;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Formats what the metasrv says about balancing.
final class BalancePrinter {
    private BalancePrinter() {}

    /// @param gaps the predicted write gap of each region that was rehearsed, by its id
    static String plan(JsonNode plan, Map<String, String> gaps) {
        var text = new StringBuilder();
        text.append(
                "mode %s; the busiest datanode has %s times the mean load%n"
                        .formatted(plan.path("mode").asString(), plan.path("busiest").asString()));
        if (plan.path("moves").isEmpty()) {
            text.append("nothing moves\n");
        } else {
            text.append(moves(plan.path("moves"), gaps));
            text.append(
                    "then it has %s times the mean; carry it out with: terrane balance run %s%n"
                            .formatted(
                                    plan.path("busiest_after").asString(),
                                    plan.path("plan_id").asString()));
        }
        for (var each : plan.path("blocked")) {
            text.append(
                    "%s stays on datanode %s: %s%n"
                            .formatted(
                                    each.path("region").asString(),
                                    each.path("from_peer_id").asString(),
                                    each.path("reason").asString()));
        }
        text.append(resizes(plan));
        if (plan.path("resizes").path(0).path("begins").asBoolean(false)) {
            text.append(
                    "carry it out with: terrane balance run %s%n"
                            .formatted(plan.path("plan_id").asString()));
        }
        return text.toString();
    }

    private static String resizes(JsonNode answer) {
        var text = new StringBuilder();
        for (var each : answer.path("resizes")) {
            text.append(
                    "%s %s%n"
                            .formatted(
                                    each.path("region").asString(),
                                    each.path("reason").asString()));
        }
        return text.toString();
    }

    private static String moves(JsonNode moves, Map<String, String> gaps) {
        var table =
                new TextTable()
                        .column("region", Align.LEFT)
                        .column("from", Align.RIGHT)
                        .column("to", Align.RIGHT)
                        .column("why", Align.LEFT);
        if (!gaps.isEmpty()) {
            table.column("predicted gap", Align.RIGHT);
        }
        for (var move : moves) {
            var cells =
                    new ArrayList<>(
                            List.of(
                                    move.path("region").asString(),
                                    move.path("from_peer_id").asString(),
                                    move.path("to_peer_id").asString(),
                                    move.path("reason").asString()));
            if (!gaps.isEmpty()) {
                cells.add(gaps.getOrDefault(move.path("region_id").asString(), ""));
            }
            table.row(cells);
        }
        return table.draw();
    }

    static String policy(JsonNode policy) {
        var text = new StringBuilder();
        text.append("mode        %s%n".formatted(policy.path("mode").asString()));
        text.append("moves       %s at a time%n".formatted(policy.path("moves_max").asString()));
        text.append(
                "cache       %s GiB per hour%n"
                        .formatted(policy.path("cache_gib_per_hour").asString()));
        var windows = new ArrayList<String>();
        policy.path("windows").forEach(window -> windows.add(window.asString()));
        text.append(
                "windows     %s%n"
                        .formatted(
                                windows.isEmpty()
                                        ? "always"
                                        : String.join(", ", windows)
                                                + " "
                                                + policy.path("time_zone").asString()));
        for (var pin : policy.path("pins")) {
            var peers = new ArrayList<String>();
            pin.path("peer_ids").forEach(peer -> peers.add(peer.asString()));
            text.append(
                    "pin         %s: datanodes %s%n"
                            .formatted(pin.path("pinned").asString(), String.join(", ", peers)));
        }
        return text.toString();
    }

    static String explanation(JsonNode explained) {
        var table = new TextTable().column("datanode", Align.RIGHT).column("moves", Align.LEFT);
        table.column("why", Align.LEFT);
        for (var node : explained.path("datanodes")) {
            table.row(
                    List.of(
                            node.path("peer_id").asString(),
                            node.path("moves").asBoolean() ? "yes" : "no",
                            node.path("reason").asString()));
        }
        return "%s (%s)%nwhy it is there: %s%n%s%s"
                .formatted(
                        explained.path("region").asString(),
                        explained.path("region_id").asString(),
                        explained.path("why_here").asString(),
                        resizes(explained),
                        table.draw());
    }
}
