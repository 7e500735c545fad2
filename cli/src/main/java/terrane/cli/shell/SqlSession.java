package terrane.cli.shell;

import terrane.cli.client.SqlClient;
import terrane.cli.client.SqlResult;
import terrane.cli.output.SqlResultPrinter;
import terrane.cli.process.ExitCode;
import terrane.core.TerraneException;

import java.io.PrintStream;
import java.util.Map;

/// Runs statements and prints their results.
final class SqlSession {
    /// The values of `--output`.
    enum Output {
        TABLE,
        JSON,
        CSV,
        /// CSV in which no text is a formula.
        SPREADSHEET
    }

    private final SqlClient client;
    private final Output output;
    private final PrintStream out;
    private final PrintStream err;
    private String database;

    SqlSession(SqlClient client, String database, Output output, PrintStream out, PrintStream err) {
        this.client = client;
        this.database = database;
        this.output = output;
        this.out = out;
        this.err = err;
    }

    String database() {
        return database;
    }

    /// @return the exit code of the statement
    int run(String statement) throws InterruptedException {
        return run(statement, ScriptPlace.START);
    }

    int run(String statement, ScriptPlace place) throws InterruptedException {
        try {
            switch (output) {
                case JSON -> out.println(client.runForJson(statement, database));
                case CSV, SPREADSHEET -> out.print(csv(statement));
                case TABLE -> {
                    for (SqlResult result : client.run(statement, database)) {
                        out.print(SqlResultPrinter.text(result));
                    }
                }
            }
            out.flush();
            return ExitCode.OK;
        } catch (TerraneException e) {
            err.println("ERROR: " + place.locate(e.text()));
            return ExitCode.of(e);
        }
    }

    private String csv(String statement) throws InterruptedException {
        var isForSpreadsheets = Boolean.toString(output == Output.SPREADSHEET);
        return client.reply(
                statement,
                Map.of("db", database, "format", "csvWithNames", "spreadsheet", isForSpreadsheets));
    }

    /// Runs a line that begins with a backslash.
    ///
    /// @return false if the user wants to leave
    boolean runBackslashCommand(String line) throws InterruptedException {
        var words = line.split("\\s+", 2);
        switch (words[0]) {
            case "\\q" -> {
                return false;
            }
            case "\\?" -> out.print(BackslashCommands.HELP);
            case "\\c" -> {
                if (words.length == 2) {
                    database = words[1].replace(";", "").strip();
                } else {
                    err.println("\\c needs the name of a database (example: \\c public)");
                }
            }
            default -> {
                var statement = BackslashCommands.statement(line);
                if (statement.isPresent()) {
                    run(statement.get());
                } else {
                    err.println("unknown command " + words[0] + "; \\? lists the commands");
                }
            }
        }
        return true;
    }
}
