package terrane.cli.command;

import terrane.cli.client.ProcedureView;
import terrane.cli.output.TextTable;
import terrane.cli.output.TextTable.Align;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Formats procedures for people.
public final class ProcedurePrinter {
    /// The stages of a migration without faults, in their order.
    private static final List<String> STAGES =
            List.of("Opening", "CatchingUp", "HandingOver", "Completed");

    private static final int BAR_WIDTH = 24;

    private ProcedurePrinter() {}

    /// One line for each procedure.
    static String table(List<ProcedureView> procedures) {
        var table =
                new TextTable()
                        .column("procedure", Align.LEFT)
                        .column("kind", Align.LEFT)
                        .column("region", Align.RIGHT)
                        .column("from", Align.RIGHT)
                        .column("to", Align.RIGHT)
                        .column("status", Align.LEFT)
                        .column("stage", Align.LEFT)
                        .column("write gap", Align.RIGHT);
        for (var procedure : procedures) {
            table.row(
                    List.of(
                            procedure.id(),
                            procedure.kind(),
                            procedure.region().orElse(""),
                            from(procedure),
                            to(procedure),
                            procedure.status(),
                            procedure.stage(),
                            procedure.writeGapMillis().map(ProcedurePrinter::gap).orElse("")));
        }
        return table.draw();
    }

    private static String from(ProcedureView procedure) {
        return procedure.isRepartition()
                ? RepartitionPrinter.numbers(procedure.parents())
                : procedure.source().orElse("");
    }

    private static String to(ProcedureView procedure) {
        return procedure.isRepartition() && RepartitionPrinter.hasChildren(procedure)
                ? RepartitionPrinter.numbers(procedure.children())
                : procedure.target().orElse("");
    }

    /// All that is known of one procedure.
    static String details(ProcedureView procedure) {
        var text = new StringBuilder();
        appendLine(text, "procedure", procedure.id());
        appendLine(text, "kind", procedure.kind());
        if (procedure.isRepartition()) {
            appendRepartition(text, procedure);
        } else {
            procedure.region().ifPresent(region -> appendLine(text, "region", region));
        }
        procedure.source().ifPresent(source -> appendLine(text, "from", "datanode " + source));
        procedure.target().ifPresent(target -> appendLine(text, "to", "datanode " + target));
        appendLine(text, "status", procedure.status());
        procedure.error().ifPresent(error -> appendLine(text, "error", error));
        for (var stage : procedure.stages()) {
            appendLine(text, "stage", stage(stage).strip() + ", began " + stage.began());
        }
        procedure.lagRecords().ifPresent(lag -> appendLine(text, "lag", lag + " records"));
        procedure
                .predictedGapMillis()
                .ifPresent(gap -> appendLine(text, "predicted", "write gap " + gap(gap)));
        procedure
                .writeGapMillis()
                .ifPresent(gap -> appendLine(text, "measured", "write gap " + gap(gap)));
        certificate(procedure).ifPresent(words -> appendLine(text, "certificate", words));
        if (procedure.isRepartition()) {
            RepartitionPrinter.agreement(procedure)
                    .ifPresent(words -> appendLine(text, "check", words));
        }
        return text.toString();
    }

    private static void appendRepartition(StringBuilder text, ProcedureView repartition) {
        appendLine(text, "parents", RepartitionPrinter.join(repartition.parents().stream(), ", "));
        if (RepartitionPrinter.hasChildren(repartition)) {
            appendLine(
                    text,
                    "children",
                    RepartitionPrinter.join(repartition.children().stream(), ", "));
        }
        var reason = repartition.json().path("reason");
        if (reason.isString()) {
            appendLine(text, "reason", reason.asString());
        }
    }

    private static void appendLine(StringBuilder text, String name, String value) {
        text.append("%-11s %s%n".formatted(name, value));
    }

    /// The name of a stage and how long it took.
    static String stage(ProcedureView.Stage stage) {
        var duration = stage.duration().map(took -> "%,8d ms".formatted(took.toMillis()));
        return "  %-12s %s".formatted(stage.name(), duration.orElse("")).stripTrailing();
    }

    /// A progress bar for a migration or a repartition that is running.
    static String progress(ProcedureView migration) {
        var text = new StringBuilder("  ");
        text.append(
                        bar(
                                progressOf(
                                        migration.stage(),
                                        migration.isRepartition()
                                                ? RepartitionPrinter.STAGES
                                                : STAGES)))
                .append(' ')
                .append(migration.stage());
        migration
                .lagRecords()
                .ifPresent(lag -> text.append("  lag ").append(lag).append(" records"));
        migration
                .predictedGapMillis()
                .ifPresent(gap -> text.append("  predicted gap ").append(gap(gap)));
        return text.toString();
    }

    /// From 0 to 1. `Reclaiming` takes the place of `HandingOver` in a rollback or a failover.
    private static double progressOf(String stage, List<String> stages) {
        int index = stages.indexOf(stage.equals("Reclaiming") ? "HandingOver" : stage);
        return index < 0 ? 1 : (double) index / (stages.size() - 1);
    }

    /// @param progress below 0 counts as 0, above 1 as 1
    public static String bar(double progress) {
        int full = (int) Math.round(Math.clamp(progress, 0, 1) * BAR_WIDTH);
        return "[" + "#".repeat(full) + ".".repeat(BAR_WIDTH - full) + "]";
    }

    /// The result of a migration in one line.
    public static String migrationResult(ProcedureView migration) {
        return migrationResult(migration, false);
    }

    /// @param isFirst whether the cluster has measured no handover before. Then it predicts only
    ///   the least time that one takes
    public static String migrationResult(ProcedureView migration, boolean isFirst) {
        var predicted = isFirst ? " (predicted at least " : " (predicted ";
        var move =
                "%s from datanode %s to %s"
                        .formatted(
                                migration
                                        .region()
                                        .map(region -> "region " + region)
                                        .orElse(migration.kind()),
                                migration.source().orElse("none"),
                                migration.target().orElse("none"));
        if (!migration.isDone()) {
            return "%s: %s%s"
                    .formatted(
                            move,
                            migration.status().toLowerCase(Locale.ROOT),
                            migration.error().map(error -> ", " + error).orElse(""));
        }
        return "%s: write gap %s%s"
                .formatted(
                        move,
                        migration
                                .writeGapMillis()
                                .map(ProcedurePrinter::gap)
                                .orElse("none, no client wrote"),
                        migration
                                .predictedGapMillis()
                                .map(gap -> predicted + gap(gap) + ")")
                                .orElse(""));
    }

    /// The certificate of a handover in one line; empty if there was none.
    static Optional<String> certificate(ProcedureView migration) {
        var certificate = migration.json().path("certificate");
        if (!certificate.isObject()) {
            return Optional.empty();
        }
        var epoch = certificate.path("source_epoch");
        return Optional.of(
                "epoch %s -> %s, fence at offset %s, manifest %s, %s"
                        .formatted(
                                epoch.isNull() ? "none" : epoch.asString(),
                                certificate.path("target_epoch").asString(),
                                certificate.path("fence_offset").asString(),
                                certificate.path("manifest_version").asString(),
                                agreement(migration)));
    }

    /// Whether source and target agree on what was handed over.
    public static String agreement(ProcedureView migration) {
        return migration
                .agreed()
                .map(agreed -> agreed ? "source and target agree" : "SOURCE AND TARGET DISAGREE")
                .orElse("only one datanode reported");
    }

    public static String gap(double millis) {
        return "%.1f ms".formatted(millis);
    }
}
