package terrane.cli.importing.run;

import static terrane.cli.importing.run.CountComparison.number;

import terrane.cli.output.OutputOptions;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/// The result of an import, for people and for scripts.
///
/// @param planned what a dry run would have created
/// @param problems what was left out
record ImportReport(
        boolean isDryRun,
        List<String> planned,
        List<String> problems,
        List<CountComparison> counts,
        ImportProgress.Totals totals) {
    /// Of more counts, the text lists only those with a difference.
    private static final int LISTED_MAX = 30;

    boolean isComplete() {
        return problems.isEmpty() && (isDryRun || doCountsAgree());
    }

    private boolean doCountsAgree() {
        return counts.stream().allMatch(count -> count.unexplained() == 0);
    }

    String text() {
        var lines = new ArrayList<String>();
        problems.forEach(problem -> lines.add("NOT IMPORTED: " + problem));
        if (isDryRun) {
            planned.forEach(step -> lines.add("Would do: " + step));
            for (var count : counts.subList(0, Math.min(counts.size(), LISTED_MAX))) {
                lines.add(
                        "%s: %s %s in the source"
                                .formatted(count.name(), number(count.inSource()), count.unit()));
            }
            if (counts.size() > LISTED_MAX) {
                lines.add(number(counts.size() - LISTED_MAX) + " more; --json lists them.");
            }
            lines.add("Dry run: would send %s rows; nothing was changed.".formatted(sent()));
            return String.join("\n", lines);
        }
        var listed =
                counts.stream()
                        .filter(c ->
                                counts.size() <= LISTED_MAX
                                        || !c.reasons().isEmpty()
                                        || c.unexplained() != 0)
                        .toList();
        listed.forEach(count -> describe(count, lines));
        if (listed.size() < counts.size()) {
            lines.add(
                    "%s counts are exactly those of the source; --json lists them."
                            .formatted(number(counts.size() - listed.size())));
        }
        lines.add(
                "Sent %s rows in %s. %s"
                        .formatted(sent(), ImportProgress.time(totals.elapsed()), verdict()));
        return String.join("\n", lines);
    }

    private String sent() {
        return number(totals.rows());
    }

    private String verdict() {
        if (!doCountsAgree()) {
            return "The counts DIFFER.";
        }
        if (!problems.isEmpty()) {
            return "Parts of the source were NOT IMPORTED; see above.";
        }
        return counts.stream().allMatch(count -> count.reasons().isEmpty())
                ? "The counts agree."
                : "Every difference in the counts is explained above.";
    }

    private static void describe(CountComparison count, List<String> lines) {
        lines.add(
                "%s: %s %s in the source, %s in Terrane"
                        .formatted(
                                count.name(),
                                number(count.inSource()),
                                count.unit(),
                                number(count.inTerrane())));
        for (var reason : count.reasons()) {
            lines.add("  %s %s".formatted(number(Math.abs(reason.change())), reason.text()));
        }
        long rest = count.unexplained();
        if (rest < 0) {
            lines.add(
                    "  %s are MISSING: were they deleted meanwhile? --restart sends all again"
                            .formatted(number(-rest)));
        } else if (rest > 0) {
            lines.add(
                    "  %s are TOO MANY: did another client write to the table meanwhile?"
                            .formatted(number(rest)));
        }
    }

    JsonNode json() {
        var json = OutputOptions.object().put("dry_run", isDryRun).put("complete", isComplete());
        json.put("rows", totals.rows()).put("seconds", totals.elapsed().toMillis() / 1e3);
        planned.forEach(json.putArray("planned")::add);
        problems.forEach(json.putArray("problems")::add);
        var tables = json.putArray("tables");
        for (var count : counts) {
            var table = tables.addObject().put("name", count.name()).put("unit", count.unit());
            table.put("in_source", count.inSource());
            if (!isDryRun) {
                table.put("in_terrane", count.inTerrane()).put("unexplained", count.unexplained());
                var reasons = table.putArray("reasons");
                count.reasons()
                        .forEach(reason ->
                                reasons.addObject()
                                        .put("change", reason.change())
                                        .put("text", reason.text()));
            }
        }
        return json;
    }
}
