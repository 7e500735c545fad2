package terrane.cli.cases;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Carries out the cases of one file in one session.
final class CaseRunner {
    private static final Pattern POST = Pattern.compile("(?s)POST (\\S+)(?: (\\S+))?\\n(.*)");

    private final CaseSession session;
    private final PromCommands prometheus;
    private final RuleCommands rules;

    CaseRunner(CaseCluster cluster, CaseSession session) {
        this.session = session;
        this.prometheus = new PromCommands(session);
        this.rules = new RuleCommands(cluster.frontend(), session.database());
    }

    /// @return what was not as the case expects; empty if it has passed
    List<String> check(Case given) throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        var answers = answers(given);
        var first = answers.values().iterator().next();
        answers.forEach((setting, answer) -> {
            boolean isAlike =
                    answer.columns().equals(first.columns())
                            && answer.types().equals(first.types());
            if (!given.accepts(answer) && failures.isEmpty()) {
                failures.add("but %sgave:\n%s".formatted(setting, answer));
            } else if (!isAlike && failures.isEmpty()) {
                failures.add(
                        "but the columns differ:\n%s\n%sgave:\n%s"
                                .formatted(first, setting, answer));
            }
        });
        for (var expected : given.expected("methods")) {
            var methods = session.methods(given.command());
            if (!methods.containsAll(List.of(expected.split("[ ,]+", -1)))) {
                failures.add("but the methods were: " + String.join(" ", methods));
            }
        }
        return failures;
    }

    /// @return the command with what it gave, in the format of a file
    String show(Case given) throws IOException, InterruptedException {
        var text = new StringBuilder(given.command()).append(";\n");
        var answers = answers(given);
        var first = answers.values().iterator().next();
        if (answers.size() > 1 && first.error().isEmpty()) {
            var methods = session.methods(given.command());
            text.append("methods: ").append(String.join(" ", methods)).append('\n');
        }
        text.append(first).append('\n');
        answers.forEach((setting, answer) -> {
            boolean isAlike =
                    answer.error().isPresent() == first.error().isPresent()
                            && answer.columns().equals(first.columns())
                            && answer.types().equals(first.types())
                            && (first.error().isPresent()
                                    || answer.hasRows(first.rows(), given.isOrdered()));
            if (!isAlike) {
                text.append("-- DIFFERENT after %s\n%s\n".formatted(setting, answer));
            }
        });
        return text.toString();
    }

    private Map<String, Answer> answers(Case given) throws IOException, InterruptedException {
        var command = given.command();
        if (given.isQuery()) {
            return session.runEveryWay(command);
        }
        return Map.of(
                "",
                switch (given.verb()) {
                    case "LOAD" -> prometheus.load(command);
                    case "PROMQL" -> prometheus.query(command);
                    case "RULES" -> rules.load(command);
                    case "EVALUATE" -> rules.evaluate(command);
                    case "POST" -> post(command);
                    default -> session.run(command);
                });
    }

    private Answer post(String command) throws IOException, InterruptedException {
        var post = PromCommands.match(POST, command);
        var response =
                session.post(
                        post.group(1),
                        post.group(2) == null ? "text/plain" : post.group(2),
                        post.group(3).stripIndent().getBytes(StandardCharsets.UTF_8));
        return response.statusCode() < 300 ? Answer.DONE : Answer.ofError(response.body());
    }
}
