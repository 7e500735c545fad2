package terrane.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

class ScreenTest {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    private Screen screen(boolean terminal) {
        return new Screen(new PrintStream(written, true, StandardCharsets.UTF_8), terminal);
    }

    private String text() {
        return written.toString(StandardCharsets.UTF_8).replace("\r\033[2K", "<erase>");
    }

    @Test
    void nextLineReplacesProgressOnATerminal() {
        var screen = screen(true);
        screen.progress("10 %");
        screen.progress("20 %");
        screen.line("done");

        assertThat(text()).isEqualTo("10 %<erase>20 %<erase>done" + System.lineSeparator());
    }

    @Test
    void progressIsNotPrintedToAFile() {
        var screen = screen(false);
        screen.progress("10 %");
        screen.line("done");

        assertThat(text()).isEqualTo("done" + System.lineSeparator());
    }
}
