package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// `terrane import` of files and of GreptimeDB's export, in a process of its own.
@ExtendWith(SharedCluster.class)
class ImportE2E {
    @TempDir private Path folder = Path.of("");

    private List<String> command(String frontend, Object... words) {
        var all = new ArrayList<>(List.of("import", "--frontend", frontend));
        all.addAll(List.of("--state", folder.resolve("state").toString()));
        List.of(words).forEach(word -> all.add(word.toString()));
        return all;
    }

    /// Passes requests on. It loses the reply to the first batch, and kills the client when the
    /// cluster has written the second.
    private static final class FaultyRelay {
        final CompletableFuture<Process> client = new CompletableFuture<>();
        private final AtomicInteger batches = new AtomicInteger();

        void relay(HttpExchange call, HttpClient http, String frontend) throws IOException {
            var request =
                    HttpRequest.newBuilder(URI.create("http://" + frontend + call.getRequestURI()))
                            .POST(BodyPublishers.ofByteArray(call.getRequestBody().readAllBytes()));
            for (var name : List.of("Content-Type", "Idempotency-Key")) {
                call.getRequestHeaders()
                        .getOrDefault(name, List.of())
                        .forEach(value -> request.header(name, value));
            }
            var reply = http.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
            boolean isWritten =
                    call.getRequestURI().getPath().endsWith("/rows") && reply.statusCode() == 200;
            int batch = isWritten ? batches.incrementAndGet() : 0;
            if (batch == 3) {
                client.join().toHandle().destroyForcibly();
                client.join().onExit().join();
            } else if (batch != 1) {
                call.sendResponseHeaders(reply.statusCode(), reply.body().length);
                call.getResponseBody().write(reply.body());
            }
            call.close();
        }
    }

    private void importUntilKilled(TestCluster cluster, Path file) throws Exception {
        var relay = new FaultyRelay();
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            server.createContext("/", call -> relay.relay(call, http, cluster.frontendHttp()));
            server.start();
            var address = "127.0.0.1:" + server.getAddress().getPort();
            var process = Cli.start(command(address, "--yes", file), Map.of());
            relay.client.complete(process);
            var output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isEqualTo(128 + 9);
            assertThat(output).contains("append_mode", "trying again");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void killedImportContinuesAndDoublesNothing(TestCluster cluster) throws Exception {
        var text =
                IntStream.range(0, 100_000)
                        .mapToObj(n -> "2025-01-01 00:00:00,host" + n % 10 + "," + n + "\n")
                        .collect(Collectors.joining("", "ts,host,n\n", ""));
        var file = Files.writeString(folder.resolve("import_killed.csv"), text);
        var again = command(cluster.frontendHttp(), file);
        var sums = "SELECT count(*), count(DISTINCT n), max(n) FROM import_killed";

        importUntilKilled(cluster, file);
        assertThat(cluster.sql(sums)).contains("[[65536,65536,65535]]");

        Files.writeString(file, text.replace(",40000\n", ",7\n"));
        assertThat(Cli.attempt(again).output()).contains("have changed", "--restart");
        Files.writeString(file, text);
        assertThat(Cli.run(again)).contains("Sent 67,232 rows", "The counts agree.");
        assertThat(cluster.sql(sums)).contains("[[100000,100000,99999]]");

        cluster.sql("TRUNCATE import_killed");
        assertThat(Cli.run(again)).contains("was emptied", "100,000 in Terrane");
        cluster.sql("DROP TABLE import_killed");
    }

    @Test
    void differenceInTheCountsIsExplainedOrFails(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE import_keyed (ts TIMESTAMP TIME INDEX, host STRING PRIMARY KEY, v INT)
                  PARTITION ON COLUMNS (host) (host < 'b', host >= 'b') WITH (ttl = '36500d');
                INSERT INTO import_keyed VALUES ('2025-01-01', 'other', 0)
                """);
        var file =
                Files.writeString(
                        folder.resolve("import_keyed.csv"),
                        """
                        ts,host,v
                        2025-01-01,a,1
                        2025-01-01,a,2
                        2025-01-01,b,3
                        1900-01-01,a,4
                        """);
        var words = command(cluster.frontendHttp(), file);

        assertThat(Cli.run(words))
                .contains("4 rows in the source, 3 in Terrane", "1 were there before")
                .contains("1 are older than the table's ttl", "1 were replaced by later rows");
        assertThat(cluster.sql("SELECT v FROM import_keyed ORDER BY v")).contains("[[0],[2],[3]]");

        cluster.sql("DELETE FROM import_keyed WHERE host <> 'a'");
        var outcome = Cli.attempt(words);
        assertThat(outcome.output()).contains("1 are MISSING", "Sent 0 rows");
        assertThat(outcome.exitCode()).isOne();
        cluster.sql("DROP TABLE import_keyed");
    }

    private Path export() throws Exception {
        var shop = Files.createDirectories(folder.resolve("export/greptime/import_shop"));
        Files.writeString(
                shop.resolve("create_database.sql"), "CREATE DATABASE IF NOT EXISTS import_shop;");
        Files.writeString(
                shop.resolve("create_tables.sql"),
                """
                CREATE TABLE IF NOT EXISTS "phy" ("ts" TIMESTAMP(3) NOT NULL, "val" DOUBLE NULL,
                  "__table_id" INT UNSIGNED NOT NULL, "__tsid" BIGINT UNSIGNED NOT NULL,
                  "job" STRING NULL, TIME INDEX ("ts"), PRIMARY KEY ("__table_id", "__tsid", "job"))
                ENGINE=metric WITH(physical_metric_table = '');
                CREATE TABLE IF NOT EXISTS "up" ("job" STRING NULL, "ts" TIMESTAMP(3) NOT NULL,
                  "val" DOUBLE NULL, TIME INDEX ("ts"), PRIMARY KEY ("job"))
                ENGINE=metric WITH(on_physical_table = 'phy');
                CREATE TABLE IF NOT EXISTS "Sales" ("ts" TIMESTAMP(9) NOT NULL DEFAULT
                  current_timestamp(), "price" DECIMAL(30, 2) NULL, "id" BIGINT UNSIGNED NULL,
                  TIME INDEX ("ts")) ENGINE=mito WITH('compaction.type' = 'twcs');
                CREATE VIEW top AS SELECT max(val) AS val FROM busy;
                CREATE VIEW busy AS SELECT * FROM greptime.import_shop.up WHERE val > 0;
                """);
        try (var duckdb = DriverManager.getConnection("jdbc:duckdb:");
                var sql = duckdb.createStatement()) {
            sql.execute(
                    """
                    COPY (SELECT 'j' || i AS job, TIMESTAMP_MS '2025-01-01' AS ts, i::DOUBLE AS val
                      FROM range(3) r(i)) TO '%1$s/up.parquet';
                    COPY (SELECT TIMESTAMP_NS '2025-01-01 00:00:00.123456789' AS ts,
                      '1234567890123456789012.34'::DECIMAL(30, 2) AS price,
                      18446744073709551615::UBIGINT AS id) TO '%1$s/Sales.parquet'
                    """
                            .formatted(shop));
        }
        return folder.resolve("export");
    }

    @Test
    void exportOfGreptimeArrivesWithItsMetricsAndViews(TestCluster cluster) throws Exception {
        var export = export();

        assertThat(Cli.run(command(cluster.frontendHttp(), "--dry-run", export)))
                .contains("Would do: CREATE DATABASE", "would send 4 rows");
        assertThat(cluster.sql("SHOW DATABASES")).doesNotContain("import_shop");
        assertThat(folder.resolve("state")).doesNotExist();

        assertThat(Cli.run(command(cluster.frontendHttp(), "--json", export)))
                .contains("\"complete\":true,\"rows\":4");
        assertThat(cluster.sql("SELECT * FROM import_shop.top")).contains("[[2.0]]");
        assertThat(cluster.sql("SELECT * FROM import_shop.\"Sales\""))
                .contains(
                        "1735689600123456789", "1234567890123456789012.34", "18446744073709551615");
        cluster.sql("DROP DATABASE import_shop");
    }
}
