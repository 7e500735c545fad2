package terrane.frontend.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.ServerRequest;

import org.junit.jupiter.api.Test;

import terrane.core.time.SystemClock;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

class LargeReadSelectorTest {
    private static final int BODY_BYTES = 3_000_000;

    private final AtomicInteger largestRead = new AtomicInteger();

    @Test
    void readsMoreAtOnceTheMoreAClientSends() throws Exception {
        byte[] body = new byte[BODY_BYTES];
        new Random(1).nextBytes(body);
        var server =
                WebServer.builder()
                        .host("127.0.0.1")
                        .port(0)
                        .shutdownHook(false)
                        .useNio(false)
                        .protocolsDiscoverServices(false)
                        .addConnectionSelector(new LargeReadSelector(new SystemClock()))
                        .routing(routes -> routes.post("/", (in, out) -> out.send(hash(in))))
                        .build()
                        .start();
        try (var client = HttpClient.newHttpClient()) {
            var request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/"))
                            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                            .build();
            for (int i = 0; i < 3; i++) {
                var response = client.send(request, HttpResponse.BodyHandlers.ofString());
                assertThat(response.body()).isEqualTo(Integer.toString(Arrays.hashCode(body)));
            }
        } finally {
            server.stop();
        }
        assertThat(largestRead.get())
                .isGreaterThan(LargeReadSelector.SocketReads.BYTES_MIN)
                .isLessThanOrEqualTo(LargeReadSelector.SocketReads.BYTES_MAX);
    }

    private String hash(ServerRequest request) {
        byte[] bytes = new byte[BODY_BYTES + 1];
        int length = 0;
        try (var body = request.content().inputStream()) {
            int count = body.read(bytes, 0, bytes.length);
            while (count >= 0) {
                length += count;
                largestRead.accumulateAndGet(count, Math::max);
                count = body.read(bytes, length, bytes.length - length);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Integer.toString(Arrays.hashCode(Arrays.copyOf(bytes, length)));
    }
}
