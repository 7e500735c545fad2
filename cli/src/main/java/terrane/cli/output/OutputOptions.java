package terrane.cli.output;

import picocli.CommandLine.Option;

import terrane.cli.client.SqlResult;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The option `--output`, and what follows from it. Every command that changes or shows something
/// prints a result in both forms.
public class OutputOptions {
    /// The values of `--output`.
    private enum Format {
        TEXT,
        JSON
    }

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "text, or json for scripts; default ${DEFAULT-VALUE}")
    private Format format = Format.TEXT;

    public final boolean json() {
        return format == Format.JSON;
    }

    /// An object to describe a result with.
    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public final void print(JsonNode json, String text) {
        var chosen = json() ? json.toString() : text;
        System.out.print(chosen.endsWith("\n") ? chosen : chosen + "\n");
    }

    public final void print(SqlResult.Rows rows) {
        System.out.print(json() ? SqlResultPrinter.json(rows) : SqlResultPrinter.text(rows));
    }
}
