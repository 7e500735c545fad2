package terrane.cli.shell;

import org.jline.reader.impl.history.DefaultHistory;

import java.time.Instant;
import java.util.regex.Pattern;

/// The history of a [Prompt]. It keeps no line that may have a password, a key or a token.
final class PromptHistory extends DefaultHistory {
    private static final Pattern SECRET =
            Pattern.compile("(?i)password|identified|secret_|_token|account_key");

    @Override
    public void add(Instant time, String line) {
        if (!SECRET.matcher(line).find()) {
            super.add(time, line);
        }
    }
}
