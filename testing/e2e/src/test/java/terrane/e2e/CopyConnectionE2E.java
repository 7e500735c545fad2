package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.cli.config.Settings;
import terrane.cli.role.ConfiguredCopyStorage;
import terrane.core.TerraneException;
import terrane.frontend.statement.CopyStorage;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The files of COPY on S3, by a URL with CONNECTION and as the cluster's shared storage.
class CopyConnectionE2E {
    private static final String URL = "s3://" + S3Server.BUCKET + "/";
    private static final String KEYS =
            "ACCESS_KEY_ID = '%s', SECRET_ACCESS_KEY = \"%s\","
                    .formatted(S3Server.KEY_ID, S3Server.SECRET);

    @TempDir static Path folder;
    private static S3Process server;

    @BeforeAll
    static void serve() throws Exception {
        server = new S3Process(folder.resolve("served"));
    }

    @AfterAll
    static void end() throws Exception {
        server.kill();
    }

    /// Of a frontend whose own credentials reach the bucket.
    private static CopyStorage frontend(String allowed) {
        return new ConfiguredCopyStorage(
                Settings.of(
                        Map.of(
                                "frontend.copy.endpoints",
                                allowed,
                                "storage.kind",
                                "s3",
                                "storage.s3.endpoint",
                                server.endpoint().toString(),
                                "storage.s3.region",
                                "us-east-1",
                                "storage.s3.bucket",
                                S3Server.BUCKET,
                                "storage.s3.path.style",
                                "true",
                                "storage.s3.access.key",
                                S3Server.KEY_ID,
                                "storage.s3.secret.key",
                                S3Server.SECRET)));
    }

    private static CopyStorage connect(String allowed, String path, String options) {
        var sql =
                "COPY t FROM '%s' (FORMAT csv) CONNECTION (ENDPOINT = '%s/', %s) LIMIT 1"
                        .formatted(path, server.endpoint(), options);
        var copy = (Statement.CopyFrom) StatementParser.parse(sql).getFirst();
        assertThat(copy.toString()).doesNotContain(S3Server.SECRET);
        var storage = frontend(allowed).of(copy.path(), copy.connection());
        storage.check(path);
        return storage;
    }

    private static CopyStorage connect(String path, String options) {
        return connect(server.endpoint().toString(), path, options);
    }

    @Test
    void filesHaveAnyNames() throws Exception {
        var content = Files.writeString(folder.resolve("content"), "rows");
        var name = "Export (1) 50% a+b #2.csv";
        connect(URL, KEYS).upload(URL + "copy/in/" + name, content);
        var shared = frontend("");
        assertThat(shared.list("shared://in/")).containsExactly("shared://in/" + name);
        assertThat(shared.download("shared://in/" + name, folder.resolve("back"))).isTrue();
        assertThat(folder.resolve("back")).hasContent("rows");
        assertThat(connect(URL, KEYS).list(URL)).containsExactly(URL + "copy/in/" + name);
        assertThat(connect(URL, KEYS).download(URL + "none", folder.resolve("none"))).isFalse();
    }

    @Test
    void onlyTheStatementGivesCredentials() throws Exception {
        var file = Files.writeString(folder.resolve("denied"), "rows");
        assertThatThrownBy(() -> connect(URL, "").upload(URL + "denied", file))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("does not use the server's credentials");
        assertThatThrownBy(() -> connect(URL, KEYS.replace("-secret", "-wrong")).list(URL))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("SignatureDoesNotMatch")
                .hasMessageNotContaining("-wrong")
                .hasNoCause();
    }

    @Test
    void onlyListedEndpointsAreReached() {
        for (var allowed : List.of("", server.endpoint() + "/other")) {
            assertThatThrownBy(() -> connect(allowed, URL, KEYS))
                    .hasMessageContaining("frontend.copy.endpoints");
        }
        assertThatThrownBy(() -> connect(URL + "a/../../other/x", KEYS))
                .hasMessageContaining("without . and ..");
    }

    @Test
    void mistakesQuoteNoSecret() {
        for (var options :
                List.of(
                        "SECRET_ACCESS_KEY = 'hush'",
                        "SECRET_ACCESS_KEY = 'a'hush'b'",
                        "SECRET_ACCESS_KEY = 'a') hush (",
                        "SECRET_ACCESS_KEY = a,hush",
                        "ACCOUNT_KEY = 'hush'",
                        "REGION = 'hush/'",
                        KEYS + " SESSION_TOKEN = 'hush\n'")) {
            assertThatThrownBy(() -> connect(URL, options))
                    .isInstanceOf(TerraneException.Rejected.class)
                    .message()
                    .doesNotContainIgnoringCase("hush");
        }
        assertThatThrownBy(() -> connect("s3://key:hush@terrane/x", ""))
                .hasMessageContaining("put the rest into CONNECTION")
                .hasMessageNotContaining("hush");
    }
}
