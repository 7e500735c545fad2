package terrane.cli.command;

import terrane.cli.client.ProcedureView;
import terrane.core.RegionId;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats splits and merges for people.
public final class RepartitionPrinter {
    /// The stages of a repartition that is not rolled back, in their order.
    static final List<String> STAGES =
            List.of("Gathering", "Opening", "Switching", "Settling", "Spreading", "Completed");

    private RepartitionPrinter() {}

    /// The result in one line.
    public static String result(ProcedureView repartition) {
        var subject = subject(repartition);
        var predicted = repartition.predictedGapMillis().map(ProcedurePrinter::gap);
        if (!repartition.isDone()) {
            return "%s: %s%s"
                    .formatted(
                            subject,
                            repartition.status().toLowerCase(Locale.ROOT),
                            repartition.error().map(error -> ", " + error).orElse(""));
        }
        if (!hasChildren(repartition)) {
            return "%s: dry run, nothing has changed; predicted write gap %s"
                    .formatted(subject, predicted.orElse("unknown"));
        }
        return "%s into %s: write gap %s%s"
                .formatted(
                        subject,
                        join(repartition.children().stream(), " and "),
                        repartition
                                .writeGapMillis()
                                .map(ProcedurePrinter::gap)
                                .orElse("none, no client wrote"),
                        predicted.map(gap -> " (predicted " + gap + ")").orElse(""));
    }

    private static String subject(ProcedureView repartition) {
        var parents = repartition.parents();
        return "%s of %s %s"
                .formatted(
                        repartition.kind().replaceFirst("^region_", ""),
                        parents.size() == 1 ? "region" : "regions",
                        join(parents.stream(), " and "));
    }

    /// False if it was rolled back.
    static boolean hasChildren(ProcedureView repartition) {
        return !repartition.stage().equals("RolledBack");
    }

    /// Whether parents and children agree on what was inherited; empty before they are compared.
    public static Optional<String> agreement(ProcedureView repartition) {
        return repartition
                .agreed()
                .map(agreed ->
                        "%s, inherited files: %d"
                                .formatted(
                                        agreed
                                                ? "parents and children agree"
                                                : "PARENTS AND CHILDREN DISAGREE",
                                        repartition.json().path("inherited_files").asLong(0)));
    }

    /// For a narrow column, as in `regions 1, 2`.
    static String numbers(List<RegionId> regions) {
        return (regions.size() == 1 ? "region " : "regions ")
                + join(regions.stream().map(RegionId::number), ", ");
    }

    static String join(Stream<?> parts, String separator) {
        return parts.map(Object::toString).collect(Collectors.joining(separator));
    }
}
