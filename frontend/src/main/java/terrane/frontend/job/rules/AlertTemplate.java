package terrane.frontend.job.rules;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A label or an annotation of an alerting rule, in the language of Go's templates: fields,
/// variables, pipes, `if`, `with` and `range`, with the functions of [TemplateFunctions].
final class AlertTemplate {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "\\s*+(\"(?:[^\"\\\\]|\\\\.)*+\"|`[^`]*+`|:=|[|(),=]|[^\\s|(),=:\"`]++)");

    /// The parser and the evaluation recurse once for each level.
    private static final int DEPTH_MAX = 32;

    /// An alert lies in one row with all others of its group.
    static final int CHARS_MAX = 16 << 10;

    /// Ends nested loops that write nothing.
    private static final int STEPS_MAX = 100_000;

    private sealed interface Node {}

    private record Text(String text) implements Node {}

    /// @param variables get the value; it is written if there are none
    private record Action(List<String> variables, Term value) implements Node {}

    /// @param keyword `if`, `with` or `range`
    private record Block(String keyword, Action head, List<Node> body, List<Node> otherwise)
            implements Node {}

    private sealed interface Term {}

    private record Constant(Object value) implements Term {}

    /// @param variable empty for the dot
    private record Variable(String variable) implements Term {}

    private record Field(Term owner, String name) implements Term {}

    private record Call(String function, List<Term> arguments) implements Term {}

    private final String source;
    private final List<Node> nodes;

    // Only while it is parsed.
    private int at;
    private final Deque<String> tokens = new ArrayDeque<>();
    private final Set<String> declared =
            new HashSet<>(List.of("$", "$labels", "$value", "$externalLabels", "$externalURL"));

    /// @throws TerraneException.Rejected if the template is wrong
    AlertTemplate(String source) {
        this.source = source;
        this.nodes = nodes(0);
        if (!tokens.isEmpty()) {
            throw invalid("{{ %s }} belongs to no if, with or range", tokens.peek());
        }
    }

    static TerraneException.Rejected invalid(String format, Object... arguments) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, "in a template: %s", format.formatted(arguments));
    }

    /// Reads to the end, or to an `else` or `end`, whose tokens it leaves.
    private List<Node> nodes(int depth) {
        var found = new ArrayList<Node>();
        while (at < source.length()) {
            int open = source.indexOf("{{", at);
            var text = source.substring(at, open < 0 ? source.length() : open);
            found.add(new Text(source.startsWith("{{- ", open) ? text.stripTrailing() : text));
            at = source.length();
            if (open >= 0) {
                readTokens(open);
            }
            if (isAt("else") || isAt("end")) {
                break;
            }
            if (!tokens.isEmpty()) {
                found.add(
                        isAt("if") || isAt("with") || isAt("range")
                                ? block(depth + 1)
                                : action(depth));
            }
        }
        return found;
    }

    private void readTokens(int open) {
        int close = source.indexOf("}}", open + 2);
        if (close < 0) {
            throw invalid("{{ is not closed");
        }
        at = close + 2;
        var text = source.substring(open + 2, close).replaceFirst("^-\\s", " ");
        if (text.endsWith(" -")) {
            text = text.substring(0, text.length() - 1);
            at = source.length() - source.substring(at).stripLeading().length();
        }
        text = text.strip();
        var match = TOKEN.matcher(text.startsWith("/*") && text.endsWith("*/") ? "" : text);
        for (int end = match.regionEnd();
                match.regionStart() < end;
                match.region(match.end(), end)) {
            if (!match.lookingAt()) {
                throw invalid("cannot read %s", TerraneException.quoted(text));
            }
            // A field right behind a bracket belongs to it.
            boolean isAttached = ")".equals(tokens.peekLast()) && match.group().startsWith(".");
            tokens.add(isAttached ? ")" + match.group(1) : match.group(1));
        }
    }

    private boolean isAt(String token) {
        return token.equals(tokens.peek());
    }

    private boolean accept(String token) {
        return isAt(token) && tokens.poll() != null;
    }

    private Block block(int depth) {
        var keyword = tokens.remove();
        var head = action(depth);
        var body = nodes(depth);
        List<Node> otherwise = List.of();
        if (accept("else")) {
            if (isAt("if") || isAt("with")) {
                return new Block(keyword, head, body, List.of(block(depth + 1)));
            }
            otherwise = tokens.isEmpty() ? nodes(depth) : otherwise;
        }
        if (!accept("end") || !tokens.isEmpty()) {
            throw invalid("{{ %s }} needs an {{ end }}", keyword);
        }
        return new Block(keyword, head, body, otherwise);
    }

    private Action action(int depth) {
        var variables = new ArrayList<String>();
        if (tokens.contains(":=") || tokens.contains("=")) {
            while (!accept(":=") && !accept("=")) {
                variables.add(tokens.remove());
                accept(",");
            }
        }
        var value = pipe(depth);
        if (!tokens.isEmpty()) {
            throw invalid("unexpected %s", TerraneException.quoted(tokens.remove()));
        }
        declared.addAll(variables);
        return new Action(variables, value);
    }

    /// The value before a bar is the last argument of the function behind it.
    private Term pipe(int depth) {
        if (depth > DEPTH_MAX) {
            throw invalid("it is nested too deeply");
        }
        var value =
                TemplateFunctions.exists(String.valueOf(tokens.peek()))
                        ? call(List.of(), depth)
                        : operand(depth);
        for (int length = depth; accept("|"); length++) {
            if (length > DEPTH_MAX) {
                throw invalid("it is nested too deeply");
            }
            value = call(List.of(value), depth);
        }
        return value;
    }

    private Term call(List<Term> piped, int depth) {
        var function = String.valueOf(tokens.poll());
        if (!TemplateFunctions.exists(function)) {
            throw TemplateFunctions.unknown(function);
        }
        var arguments = new ArrayList<Term>();
        while (!tokens.isEmpty() && !isAt("|") && !isAt(")")) {
            arguments.add(operand(depth));
        }
        arguments.addAll(piped);
        return new Call(function, arguments);
    }

    private Term operand(int depth) {
        var token = tokens.isEmpty() ? "" : tokens.remove();
        if (token.equals("(")) {
            var inner = pipe(depth + 1);
            if (!accept(")")) {
                throw invalid("a bracket is not closed");
            }
            return String.valueOf(tokens.peek()).startsWith(").")
                    ? fields(inner, tokens.remove())
                    : inner;
        }
        if (token.startsWith(".") || token.startsWith("$")) {
            var variable = token.split("\\.", 2)[0];
            if (!variable.isEmpty() && !declared.contains(variable)) {
                throw invalid("there is no variable %s; there are $labels and $value", variable);
            }
            return fields(new Variable(variable), token);
        }
        if (token.startsWith("\"") || token.startsWith("`")) {
            var text = token.substring(1, token.length() - 1);
            return new Constant(token.startsWith("`") ? text : unescape(text));
        }
        if (token.matches("true|false")) {
            return new Constant(token.equals("true"));
        }
        if (token.matches("-?[0-9]+(\\.[0-9]*)?([eE][-+]?[0-9]+)?")) {
            return new Constant(Double.valueOf(token));
        }
        throw token.isEmpty() ? invalid("a value is missing") : TemplateFunctions.unknown(token);
    }

    private static String unescape(String text) {
        return Pattern.compile("\\\\(.)")
                .matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                switch (found.group(1)) {
                                    case "n" -> "\n";
                                    case "t" -> "\t";
                                    default -> found.group(1);
                                }));
    }

    /// @param path the names behind its first point
    private static Term fields(Term owner, String path) {
        var term = owner;
        var names = path.split("\\.", DEPTH_MAX);
        for (int i = 1; i < names.length; i++) {
            term = names[i].isEmpty() ? term : new Field(term, names[i]);
        }
        return term;
    }

    /// As in Prometheus, a template that fails gives a text that says so.
    String expand(Map<String, String> labels, double value, TemplateFunctions functions)
            throws InterruptedException {
        var root =
                Map.of(
                        "Labels",
                        labels,
                        "Value",
                        value,
                        "ExternalLabels",
                        Map.of(),
                        "ExternalURL",
                        "");
        var run = new Expansion(functions);
        run.variables.putAll(
                Map.of(
                        "$",
                        root,
                        "$labels",
                        labels,
                        "$value",
                        value,
                        "$externalLabels",
                        Map.of(),
                        "$externalURL",
                        ""));
        try {
            run.write(nodes, root);
            return run.out.toString();
        } catch (TerraneException e) {
            return "<error expanding template: " + e.text() + ">";
        }
    }

    private static final class Expansion {
        private final TemplateFunctions functions;
        private final Map<String, Object> variables = new HashMap<>();
        private final StringBuilder out = new StringBuilder();
        private int steps;

        Expansion(TemplateFunctions functions) {
            this.functions = functions;
        }

        void write(List<Node> nodes, Object dot) throws InterruptedException {
            for (var node : nodes) {
                switch (node) {
                    case Text(var text) -> out.append(text);
                    case Action action -> {
                        var value = assign(action, dot);
                        out.append(
                                action.variables().isEmpty() ? TemplateFunctions.text(value) : "");
                    }
                    case Block block -> write(block, dot);
                }
                if (out.length() > CHARS_MAX || ++steps > STEPS_MAX) {
                    throw invalid("it writes too much: chars_max=%d", CHARS_MAX);
                }
            }
        }

        private Object assign(Action action, Object dot) throws InterruptedException {
            var value = value(action.value(), dot);
            action.variables().forEach(name -> variables.put(name, value));
            return value;
        }

        private void write(Block block, Object dot) throws InterruptedException {
            var value = assign(block.head(), dot);
            if (!TemplateFunctions.isTrue(value)) {
                write(block.otherwise(), dot);
            } else if (block.keyword().equals("range")) {
                var names = block.head().variables();
                for (var entry : TemplateFunctions.entries(value)) {
                    names.forEach(name ->
                            variables.put(
                                    name,
                                    name.equals(names.getLast())
                                            ? entry.getValue()
                                            : entry.getKey()));
                    write(block.body(), entry.getValue());
                }
            } else {
                write(block.body(), block.keyword().equals("with") ? value : dot);
            }
        }

        private Object value(Term term, Object dot) throws InterruptedException {
            return switch (term) {
                case Constant(var value) -> value;
                case Variable(var name) -> name.isEmpty() ? dot : variables.getOrDefault(name, "");
                case Field(var owner, var name) -> TemplateFunctions.field(value(owner, dot), name);
                case Call(var function, var terms) -> {
                    var arguments = new ArrayList<Object>();
                    for (var argument : terms) {
                        arguments.add(value(argument, dot));
                    }
                    yield functions.call(function, arguments);
                }
            };
        }
    }
}
