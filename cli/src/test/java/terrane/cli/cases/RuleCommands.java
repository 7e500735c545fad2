package terrane.cli.cases;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.frontend.FrontendParts;
import terrane.frontend.job.rules.Alert;
import terrane.frontend.job.rules.RuleFileRun;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Carries out RULES and EVALUATE.
final class RuleCommands {
    private static final Pattern RULES = Pattern.compile("(?s)RULES\\n(.*)");
    private static final Pattern EVALUATE = Pattern.compile("EVALUATE AT (\\S+)");

    private final FrontendParts frontend;
    private final String database;
    private @Nullable RuleFileRun file;

    RuleCommands(FrontendParts frontend, String database) {
        this.frontend = frontend;
        this.database = database;
    }

    Answer load(String command) {
        var yaml = PromCommands.match(RULES, command).group(1).stripIndent();
        try {
            file = new RuleFileRun(yaml, frontend, database);
            return Answer.DONE;
        } catch (TerraneException e) {
            return Answer.ofError(e.text());
        }
    }

    Answer evaluate(String command) throws InterruptedException {
        if (file == null) {
            throw new IllegalArgumentException("write RULES before " + command);
        }
        long millis = PromCommands.millis(PromCommands.match(EVALUATE, command).group(1));
        var rows = new ArrayList<String>();
        for (var rule : file.evaluate(millis)) {
            if (!rule.error().isEmpty()) {
                return Answer.ofError(rule.error());
            }
            rule.alerts().forEach(alert -> rows.add(row(alert)));
        }
        return Answer.ofRows(rows);
    }

    private static String row(Alert alert) {
        var cells =
                new ArrayList<>(
                        List.of(PromCommands.selector(alert.labels()), alert.state().word()));
        new TreeMap<>(alert.annotations()).values().forEach(text -> cells.add(Answer.cell(text)));
        return Answer.row(cells);
    }
}
