package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Runs `curl`, as users do.
final class Curl {
    private static final int NOT_CONNECTED = 7;

    private Curl() {}

    record Response(int status, String body) {}

    /// Returns the body of a response that must be 200.
    static String get(String url, String... more) throws IOException, InterruptedException {
        var answer = request(url, more);
        assertThat(answer.status()).as("%s: %s", url, answer.body()).isEqualTo(200);
        return answer.body();
    }

    /// @param more options of the command
    /// @return status 0 if the connection was refused
    static Response request(String url, String... more) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("curl", "-sS", "-m", "30", "-w", "\n%{http_code}"));
        command.addAll(List.of(more));
        command.add(url);
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", url, output).isIn(0, NOT_CONNECTED);
        int end = output.lastIndexOf('\n');
        return new Response(Integer.parseInt(output.substring(end + 1)), output.substring(0, end));
    }
}
