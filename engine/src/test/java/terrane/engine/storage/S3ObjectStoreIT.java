package terrane.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// Runs the contract against a server with S3's API.
class S3ObjectStoreIT extends ObjectStoreContract {
    /// The least that S3 accepts for parts other than the last.
    private static final int PART_BYTES = 5 << 20;

    @TempDir static Path served;
    private static S3Server server;

    @BeforeAll
    static void serve() throws Exception {
        server = new S3Server(served);
    }

    @AfterAll
    static void end() throws Exception {
        server.stop();
    }

    /// Each test has its own prefix.
    @Override
    protected ObjectStore open() throws InterruptedException {
        return ObjectStore.open(
                server.config("t-%016x/".formatted(Randomness.system().nextLong())));
    }

    @Override
    protected int rounds() {
        return 40;
    }

    @Test
    void prefixesKeepClustersApart() throws InterruptedException {
        try (var one = open();
                var other = open()) {
            one.create("a", new byte[1]);
            assertThat(other.read("a")).isEmpty();
            assertThat(other.list("")).isEmpty();
            assertThat(other.create("a", new byte[2])).isEqualTo(ObjectStore.CreateResult.CREATED);
        }
    }

    @Test
    void wrongCredentialsAndBucketsAreUnavailableNotUnknown() throws InterruptedException {
        var right = server.config("");
        var wrongKey =
                new StorageConfig.S3(
                        right.endpoint(),
                        right.region(),
                        right.bucket(),
                        "",
                        true,
                        new StorageConfig.Credentials.KeyPair("terrane", "guess"),
                        right.timeout());
        var wrongBucket =
                new StorageConfig.S3(
                        right.endpoint(),
                        right.region(),
                        "no-such-bucket",
                        "",
                        true,
                        right.credentials(),
                        right.timeout());
        for (var config : java.util.List.of(wrongKey, wrongBucket)) {
            try (var store = ObjectStore.open(config)) {
                assertThatThrownBy(() -> store.create("a", new byte[1]))
                        .isInstanceOf(TerraneException.Unavailable.class)
                        .hasMessageContaining("bucket=" + config.bucket())
                        .extracting(e -> ((TerraneException) e).code())
                        .isEqualTo(ErrorCode.STORAGE_UNAVAILABLE);
                assertThatThrownBy(() -> store.read("a"))
                        .isInstanceOf(TerraneException.Unavailable.class);
                assertThatThrownBy(() -> store.list(""))
                        .isInstanceOf(TerraneException.Unavailable.class);
            }
        }
    }

    @Test
    void largeFileIsUploadedInParts() throws Exception {
        var config = server.config("parts-%016x/".formatted(Randomness.system().nextLong()));
        byte[] content = new byte[2 * PART_BYTES + 12345];
        new SplittableRandom(5).nextBytes(content);
        var source = Files.write(folder.resolve("source"), content);
        try (var store = new S3ObjectStore(config, PART_BYTES)) {
            store.upload("d", source);
            store.upload("d", source);
            assertThat(store.download("d", folder.resolve("copy"))).isTrue();
            assertThat(folder.resolve("copy")).hasBinaryContent(content);
            assertThat(store.read("d", PART_BYTES - 5, 10))
                    .contains(Arrays.copyOfRange(content, PART_BYTES - 5, PART_BYTES + 5));
            assertThat(store.list("")).hasSize(1);
            assertThat(store.deleteAbandonedUploads()).isZero();
        }
    }

    @Test
    void uploadsOfEndedNodesAreAborted() {
        var prefix = "ended-%016x/".formatted(Randomness.system().nextLong());
        try (var client = server.client()) {
            for (var key : List.of(prefix + "d", "other")) {
                client.createMultipartUpload(r -> r.bucket(S3Server.BUCKET).key(key));
            }
            var timeout = AwsRequestOverrideConfiguration.builder().build();
            var uploader =
                    new MultipartUploader(
                            client,
                            S3Server.BUCKET,
                            S3Encryption.BUCKET_DEFAULT,
                            PART_BYTES,
                            timeout,
                            timeout);
            assertThat(uploader.abortAbandoned(prefix, Duration.ofMinutes(1))).isZero();
            assertThat(uploader.abortAbandoned(prefix, Duration.ofMinutes(-1))).isOne();
            assertThat(uploader.abortAbandoned(prefix, Duration.ofMinutes(-1))).isZero();
        }
    }

    /// As in a pod on EKS whose service account has a role. One server stands for both STS and S3,
    /// because the other one knows no credentials that expire.
    @Test
    void webIdentityIsExchangedForCredentials() throws Exception {
        var aws = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var endpoint = "http://127.0.0.1:" + aws.getAddress().getPort();
        var token = Files.writeString(folder.resolve("token"), "the-token");
        var requests = new ArrayList<String>();
        aws.createContext("/", exchange -> reply(exchange, requests));
        aws.start();
        var properties =
                Map.of(
                        "aws.webIdentityTokenFile",
                        token.toString(),
                        "aws.roleArn",
                        "arn:aws:iam::123456789012:role/terrane",
                        "aws.region",
                        "us-east-1",
                        "aws.endpointUrlSts",
                        endpoint);
        properties.forEach(System::setProperty);
        var config =
                new StorageConfig.S3(
                        Optional.of(URI.create(endpoint)),
                        "us-east-1",
                        "bucket",
                        "",
                        true,
                        new StorageConfig.Credentials.Environment(),
                        Duration.ofSeconds(20));
        try (var store = ObjectStore.open(config)) {
            assertThat(store.read("a")).contains("content".getBytes(StandardCharsets.UTF_8));
            assertThat(store.read("b")).isPresent();
            assertThat(requests).hasSize(3);
            assertThat(requests.get(0))
                    .contains("Action=AssumeRoleWithWebIdentity")
                    .contains("WebIdentityToken=the-token");
            assertThat(requests.get(1))
                    .startsWith("/bucket/a AWS4-HMAC-SHA256 Credential=expiring-key/")
                    .endsWith(" session");
        } finally {
            properties.keySet().forEach(System::clearProperty);
            aws.stop(0);
        }
    }

    private static void reply(HttpExchange exchange, List<String> requests) throws IOException {
        var reply = "content";
        if (exchange.getRequestMethod().equals("POST")) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            requests.add(new String(body, StandardCharsets.UTF_8));
            reply =
                    """
                    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult>
                    <Credentials><AccessKeyId>expiring-key</AccessKeyId>
                    <SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken>
                    <Expiration>2999-01-01T00:00:00Z</Expiration></Credentials>
                    </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                    """;
        } else {
            var headers = exchange.getRequestHeaders();
            requests.add(
                    "%s %s %s"
                            .formatted(
                                    exchange.getRequestURI().getPath(),
                                    headers.getFirst("Authorization"),
                                    headers.getFirst("X-Amz-Security-Token")));
        }
        byte[] bytes = reply.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Test
    void secretsAreNotPrinted() {
        assertThat(server.config("").toString()).doesNotContain("terrane-secret");
        assertThat(Optional.of(server.config("").credentials()).toString()).contains("keyId");
    }
}
