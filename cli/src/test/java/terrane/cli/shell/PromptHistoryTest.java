package terrane.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.jline.reader.LineReader;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

class PromptHistoryTest {
    @Test
    void typedSecretsAreNotInTheFile(@TempDir Path folder) throws Exception {
        String typed =
                """
                SELECT 1;
                CREATE USER a PassWord 'hidden';
                CREATE USER b identified by 'hidden';
                COPY t TO 's3://b/t' CONNECTION (SECRET_ACCESS_KEY = 'hidden');
                COPY t TO 's3://b/t' CONNECTION (session_token = 'hidden');
                COPY t TO 'azblob://b/t' CONNECTION (Account_Key = 'hidden');
                SELECT 2;
                """;
        var file = folder.resolve("history");
        var in = new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8));
        try (var terminal = new DumbTerminal(in, OutputStream.nullOutputStream())) {
            LineReader reader = Prompt.reader(terminal, file);
            for (String line : typed.lines().toList()) {
                assertThat(reader.readLine()).isEqualTo(line);
            }
        }
        assertThat(Files.readString(file))
                .contains("SELECT 1;", "SELECT 2;")
                .doesNotContain("hidden");
    }
}
