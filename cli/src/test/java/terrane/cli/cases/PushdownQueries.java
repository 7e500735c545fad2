package terrane.cli.cases;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Random statements over a [PushdownTable], which they call `$t`. Each has one right result.
record PushdownQueries(Dice dice, Map<String, List<String>> rules) {
    private static final Pattern SLOT = Pattern.compile("<([a-z]+)>");
    private static final int DEPTH_MAX = 4;

    static PushdownQueries of(Dice dice) throws IOException {
        var rules = new HashMap<String, List<String>>();
        try (var file =
                Objects.requireNonNull(
                        PushdownQueries.class.getResourceAsStream("pushdown-grammar.txt"))) {
            var choices = new ArrayList<String>();
            for (var line :
                    new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                if (line.startsWith(" ")) {
                    choices.add(line.strip());
                } else {
                    choices = new ArrayList<>();
                    rules.put(line, choices);
                }
            }
        }
        return new PushdownQueries(dice, rules);
    }

    /// @param rule of whole statements
    String next(String rule) {
        String query = dice.pick(Objects.requireNonNull(rules.get(rule)));
        if (!query.startsWith("SELECT <order>")) {
            return expand(query, 0);
        }
        // Rows that tie may differ in all but their sort keys.
        var keys = List.of(expand("<order>", 1), expand("<order>", 1));
        var items =
                keys.stream()
                        .map(key -> key.replaceAll("( ASC| DESC)?( NULLS \\w+)?$", ""))
                        .toList();
        return expand(
                "SELECT %s AS k1, %s AS k2 FROM <source> <where> ORDER BY k1%s, 2%s %s"
                        .formatted(
                                items.get(0),
                                items.get(1),
                                keys.get(0).substring(items.get(0).length()),
                                keys.get(1).substring(items.get(1).length()),
                                query.substring(query.indexOf("LIMIT"))),
                0);
    }

    private String expand(String text, int depth) {
        return SLOT.matcher(text)
                .replaceAll(slot -> {
                    String name = slot.group(1);
                    boolean isLeaf =
                            rules.containsKey(name + " end") && dice.below(DEPTH_MAX) < depth;
                    var choices = Objects.requireNonNull(rules.get(isLeaf ? name + " end" : name));
                    return Matcher.quoteReplacement(expand(dice.pick(choices), depth + 1));
                });
    }
}
