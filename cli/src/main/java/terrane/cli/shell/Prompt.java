package terrane.cli.shell;

import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

import terrane.cli.process.ExitCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/// Reads statements from a terminal, with editing and a history.
final class Prompt {
    private static final Path HISTORY =
            Path.of(System.getProperty("user.home"), ".terrane_history");

    /// Some hundred kilobytes.
    private static final int HISTORY_LINES_MAX = 5_000;

    private final SqlSession session;

    Prompt(SqlSession session) {
        this.session = session;
    }

    /// Blocks until the user leaves.
    int run() throws InterruptedException {
        System.out.println("terrane sql; \\? shows the help; the history is in " + HISTORY);
        try (var terminal = TerminalBuilder.builder().system(true).build()) {
            readStatements(reader(terminal, HISTORY));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot open the terminal; use -e, or standard input", e);
        }
        return ExitCode.OK;
    }

    static LineReader reader(Terminal terminal, Path history) {
        return LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("terrane")
                .history(new PromptHistory())
                .variable(LineReader.HISTORY_FILE, history)
                .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_LINES_MAX)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .build();
    }

    private void readStatements(LineReader reader) throws InterruptedException {
        var text = "";
        while (true) {
            try {
                boolean first = text.isBlank();
                var line = reader.readLine(session.database() + (first ? "=> " : "-> "));
                boolean command = first && line.strip().startsWith("\\");
                if (command && !session.runBackslashCommand(line.strip())) {
                    return;
                }
                text = command ? "" : runWhole(text + line + "\n");
            } catch (UserInterruptException e) {
                text = ""; // Ctrl-C discards the statement
            } catch (EndOfFileException e) {
                return;
            }
        }
    }

    /// Runs the statements that are complete.
    ///
    /// @return the rest
    private String runWhole(String text) throws InterruptedException {
        var split = StatementSplitter.split(text);
        for (var statement : split.whole()) {
            session.run(statement);
        }
        return split.rest();
    }
}
