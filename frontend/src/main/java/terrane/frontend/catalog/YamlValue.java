package terrane.frontend.catalog;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// A part of a YAML file that a client has uploaded. Every scalar is text as it was written, and
/// every error names its line.
public record YamlValue(Node node) {
    /// The file lies in the catalog, which every frontend holds in memory.
    private static final int CHARS_MAX = 512 << 10;

    public static YamlValue parse(String text) {
        var options = new LoaderOptions();
        options.setCodePointLimit(CHARS_MAX);
        options.setMergeOnCompose(true);
        Node root;
        try {
            root = new Yaml(options).compose(new StringReader(text));
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            // SnakeYAML throws the last two for a wrong escape and a wrong merge key.
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT, "the file is not valid YAML: " + e.getMessage(), e);
        }
        if (root == null) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the file is empty; with curl use --data-binary @FILE");
        }
        return new YamlValue(root);
    }

    public TerraneException.Rejected invalid(String format, Object... arguments) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "line %d: %s",
                node.getStartMark().getLine() + 1,
                format.formatted(arguments));
    }

    public boolean isMap() {
        return node instanceof MappingNode;
    }

    public String text() {
        if (!(node instanceof ScalarNode scalar)) {
            throw invalid("expected a text or a number");
        }
        return scalar.getValue();
    }

    /// Converts the text, and adds the line to the converter's error.
    public <T> T as(Function<String, T> converter) {
        var text = text();
        try {
            return converter.apply(text);
        } catch (TerraneException.Rejected e) {
            throw invalid("%s", e.text());
        }
    }

    /// The text, which must be one of these.
    public String oneOf(String... allowed) {
        if (!List.of(allowed).contains(text())) {
            throw invalid(
                    "found %s, expected one of: %s",
                    TerraneException.quoted(text()), String.join(", ", allowed));
        }
        return text();
    }

    public int count() {
        if (!text().matches("[0-9]{1,9}")) {
            throw invalid(
                    "found %s, expected a number that is not negative",
                    TerraneException.quoted(text()));
        }
        return Integer.parseInt(text());
    }

    /// The items of a list; anything else is a list of one item.
    public List<YamlValue> items() {
        return node instanceof SequenceNode list
                ? list.getValue().stream().map(YamlValue::new).toList()
                : List.of(this);
    }

    /// The entries of a map in their order, without those that have no value.
    public Map<String, YamlValue> entries() {
        if (!(node instanceof MappingNode map)) {
            throw invalid("expected keys with values");
        }
        var entries = new LinkedHashMap<String, YamlValue>();
        for (var entry : map.getValue()) {
            var key = new YamlValue(entry.getKeyNode());
            boolean isNull = entry.getValueNode().getTag().equals(Tag.NULL);
            if (!isNull && entries.put(key.text(), new YamlValue(entry.getValueNode())) != null) {
                throw key.invalid("the key '%s' stands here twice", key.text());
            }
        }
        return entries;
    }

    /// Checks that a map has no other keys.
    ///
    /// @param keys with blanks between them
    public YamlValue withOnly(String keys) {
        var allowed = List.of(keys.split(" "));
        entries()
                .forEach((key, value) -> {
                    if (!allowed.contains(key)) {
                        throw value.invalid(
                                "unknown key %s; there are: %s",
                                TerraneException.quoted(key), String.join(", ", allowed));
                    }
                });
        return this;
    }

    public Optional<YamlValue> find(String key) {
        return Optional.ofNullable(entries().get(key));
    }

    public YamlValue get(String key) {
        return find(key).orElseThrow(() -> invalid("the key '%s' is missing", key));
    }

    public String text(String key, String otherwise) {
        return find(key).map(YamlValue::text).orElse(otherwise);
    }

    public boolean flag(String key, boolean otherwise) {
        return find(key).map(YamlValue::isTrue).orElse(otherwise);
    }

    /// YAML 1.2 has three spellings of each value, and YAML 1.1 more words.
    private boolean isTrue() {
        if (text().matches("(?i)true|yes|on")) {
            return true;
        }
        return !text().matches("(?i)false|no|off") && oneOf("true", "false").equals("true");
    }

    /// The items of all these keys.
    public List<YamlValue> list(String... keys) {
        return Stream.of(keys)
                .flatMap(key -> find(key).stream())
                .flatMap(value -> value.items().stream())
                .toList();
    }
}
