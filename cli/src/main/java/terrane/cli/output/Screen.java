package terrane.cli.output;

import java.io.OutputStream;
import java.io.PrintStream;

/// Prints lines for people. On a terminal the last line can show progress.
public final class Screen {
    private final PrintStream out;
    private final boolean terminal;
    private boolean hasProgress;

    public Screen(PrintStream out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    /// Prints to standard output.
    public static Screen standard() {
        return new Screen(System.out, isInteractive());
    }

    /// Prints nothing.
    public static Screen hidden() {
        return new Screen(new PrintStream(OutputStream.nullOutputStream()), false);
    }

    /// Whether a person types the input and sees the output.
    @SuppressWarnings("SystemConsoleNull") // null if redirected, again since JDK 25 (tried)
    public static boolean isInteractive() {
        var console = System.console();
        return console != null && console.isTerminal();
    }

    /// Prints a line that stays.
    public synchronized void line(String text) {
        erase();
        out.println(text);
        out.flush();
    }

    /// Prints a line that the next one replaces; prints nothing if this is not a terminal.
    public synchronized void progress(String text) {
        if (terminal) {
            erase();
            out.print(text);
            out.flush();
            hasProgress = true;
        }
    }

    /// Erases the progress line.
    public synchronized void erase() {
        if (hasProgress) {
            out.print("\r\033[2K");
            out.flush();
            hasProgress = false;
        }
    }
}
