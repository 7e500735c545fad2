package terrane.cli.recover;

import terrane.cli.output.TextTable;
import terrane.cli.output.TextTable.Align;
import terrane.core.TableId;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.recovery.CopyMode;
import terrane.core.recovery.WalReplacement;
import terrane.core.recovery.WalReplacement.Loss;
import terrane.engine.recovery.CatalogRecovery;
import terrane.engine.recovery.WalRecovery;
import terrane.metasrv.raft.RecoveredFolder;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Describes the plans of recoveries for operators.
final class RecoveryPrinter {
    private RecoveryPrinter() {}

    static String plan(CatalogRecovery.Plan plan, List<RecoveredFolder> folders) {
        var copy = plan.recovered().copy();
        var catalog = copy.catalog();
        var lines = new ArrayList<String>();
        lines.add(
                "The catalog of cluster %s, as of %s: tables=%d regions=%d snapshots=%d users=%d"
                        .formatted(
                                copy.cluster(),
                                time(copy.taken()),
                                catalog.tables().size(),
                                catalog.regions().size(),
                                catalog.snapshots().stream().filter(s -> !s.isReleasing()).count(),
                                catalog.access().users().size()));
        if (plan.isStored()) {
            lines.add("An earlier run of this command has prepared it; all metasrvs get the same.");
        } else if (plan.findings().isEmpty()) {
            lines.add("The shared storage has nothing that it does not know.");
        }
        plan.findings().forEach(finding -> lines.add("- " + finding));
        if (copy.mode() == CopyMode.WITHOUT_USERS) {
            lines.add(
                    "The copy has no users. Give the metasrvs the first user's password as at the"
                            + " first start, and create the others again.");
        }
        folders.forEach(folder -> lines.add("It goes into " + folder.directory()));
        return String.join("\n", lines);
    }

    static String plan(WalRecovery.Plan plan, String servers) {
        var lines = new ArrayList<String>();
        plan.findings().forEach(finding -> lines.add("- " + finding));
        var earlier = plan.earlier().stream().flatMap(each -> each.losses().stream()).toList();
        if (!earlier.isEmpty()) {
            var last = plan.earlier().stream().map(WalReplacement::decided).max(Instant::compareTo);
            lines.add(
                    "Lost topics were replaced before, last at %s:"
                            .formatted(time(last.orElseThrow())));
            lines.add(tables(earlier, plan.catalog()));
        }
        if (plan.steps().isEmpty()) {
            lines.add(
                    "Kafka at %s has every topic that the cluster needs; there is nothing to do."
                            .formatted(servers));
            return String.join("\n", lines);
        }
        lines.add("Kafka at %s has lost topics of cluster %s:".formatted(servers, plan.cluster()));
        lines.add(topics(plan.steps()));
        var losses = plan.steps().stream().flatMap(step -> step.losses().stream()).toList();
        if (!losses.isEmpty()) {
            lines.add("Rows that were written or deleted from these times on may be missing:");
            lines.add(tables(losses, plan.catalog()));
        }
        lines.add("Regions that have their log, and are left alone: " + plan.intactRegions());
        return String.join("\n", lines);
    }

    private static String topics(List<WalRecovery.Step> steps) {
        var table =
                new TextTable()
                        .column("lost topic", Align.LEFT)
                        .column("state", Align.LEFT)
                        .column("new topic", Align.LEFT)
                        .column("regions", Align.RIGHT);
        for (var step : steps) {
            table.row(
                    List.of(
                            String.join(
                                    ", ", step.lost().stream().map(WalPartition::topic).toList()),
                            step.missing().containsAll(step.lost())
                                    ? "missing"
                                    : "created again, or cut off",
                            step.successor().topic(),
                            Integer.toString(step.losses().size())));
        }
        return table.draw();
    }

    private static String tables(List<Loss> losses, Optional<Catalog> catalog) {
        var byTable = new TreeMap<TableId, List<Loss>>();
        losses.forEach(loss ->
                byTable.computeIfAbsent(loss.region().table(), _ -> new ArrayList<>()).add(loss));
        var table =
                new TextTable()
                        .column("table", Align.LEFT)
                        .column("id", Align.RIGHT)
                        .column("regions", Align.RIGHT)
                        .column("rows may be missing from", Align.LEFT);
        byTable.forEach((id, its) ->
                table.row(
                        List.of(
                                name(id, catalog),
                                id.toString(),
                                Long.toString(its.stream().map(Loss::region).distinct().count()),
                                since(its))));
        return table.draw();
    }

    private static String name(TableId id, Optional<Catalog> catalog) {
        return catalog.flatMap(known -> known.table(id))
                .map(record -> record.table())
                .map(table ->
                        table.name().schema()
                                + "."
                                + table.name().table()
                                + (table.isPhysical() ? " and its logical tables" : ""))
                .orElse("(in no copy of the catalog)");
    }

    private static String since(List<Loss> losses) {
        return losses.stream().anyMatch(loss -> loss.since().isEmpty())
                ? "any time"
                : time(
                        losses.stream()
                                .flatMap(loss -> loss.since().stream())
                                .min(Comparator.naturalOrder())
                                .orElseThrow());
    }

    private static String time(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
