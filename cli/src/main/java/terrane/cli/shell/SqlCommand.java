package terrane.cli.shell;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.command.SqlClientOptions;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.text.TextInput;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/// `terrane sql`.
@Command(
        name = "sql",
        mixinStandardHelpOptions = true,
        description = {
            "Runs SQL on a frontend: the statements of -e, those on standard input, or those that"
                    + " you type at a prompt."
        },
        footer = {
            "",
            "At the prompt, \\? lists the commands that begin with a backslash.",
            ExitCode.HELP
        })
public final class SqlCommand implements Callable<Integer> {
    @Option(
            names = {"-e", "--execute"},
            paramLabel = "SQL",
            description = "run these statements and end; may be given several times")
    private List<String> statements = new ArrayList<>();

    @Option(
            names = {"-d", "--db"},
            paramLabel = "NAME",
            defaultValue = "public",
            description = "the database; default ${DEFAULT-VALUE}")
    private String database = "";

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description =
                    "table, json for the reply of the frontend, csv, or spreadsheet for CSV in"
                            + " which no text is a formula; default ${DEFAULT-VALUE}")
    private SqlSession.Output output = SqlSession.Output.TABLE;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "of standard input, unless it has a byte order mark; default utf-8")
    private Optional<String> encoding = Optional.empty();

    @Mixin private SqlClientOptions options = new SqlClientOptions();

    @Override
    public Integer call() throws InterruptedException {
        try (var client = options.open()) {
            var session = new SqlSession(client, database, output, System.out, System.err);
            if (!statements.isEmpty()) {
                return runScript(session, String.join(";\n", statements));
            }
            if (Screen.isInteractive()) {
                return new Prompt(session).run();
            }
            return runScript(session, readInput());
        }
    }

    private String readInput() {
        try {
            var advice = "name its encoding, as in --encoding windows-1252";
            var input = new TextInput("standard input", encoding.map(TextInput::charset), advice);
            var text = input.readAll(TextInput.unpacked(System.in));
            return text.indexOf('\n') < 0 ? text.replace('\r', '\n') : text;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read standard input", e);
        }
    }

    /// Runs all statements, and stops at the first that fails.
    private static int runScript(SqlSession session, String text) throws InterruptedException {
        var split = StatementSplitter.split(text + "\n;");
        var all = new ArrayList<>(split.whole());
        if (!split.rest().isEmpty()) {
            // The last quote or comment has no end; the frontend says where it begins.
            all.add(split.rest().strip());
        }
        if (all.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "no SQL statement, only blanks, comments or semicolons; give one with -e or on"
                            + " standard input (example: terrane sql -e 'SELECT 1')");
        }
        var place = ScriptPlace.START;
        int passed = 0;
        int searched = 0;
        for (var statement : all) {
            int begin = Math.max(passed, text.indexOf(statement, searched));
            place = place.after(text.substring(passed, begin));
            passed = begin;
            searched = begin + statement.length();
            int code = session.run(statement, place);
            if (code != ExitCode.OK) {
                return code;
            }
        }
        return ExitCode.OK;
    }
}
