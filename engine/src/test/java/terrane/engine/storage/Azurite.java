package terrane.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.sas.BlobContainerSasPermission;
import com.azure.storage.blob.sas.BlobServiceSasSignatureValues;

import terrane.core.time.SystemClock;
import terrane.engine.storage.StorageConfig.AzureCredential;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.regex.Pattern;

/// Runs Microsoft's emulator of Azure Blob Storage on a free port of the loopback interface, with
/// its blobs in memory and its telemetry off. Installs it with npm first, as `src/test/azurite`
/// pins it.
final class Azurite {
    static final String CONTAINER = "terrane";
    static final AzureCredential KEY = new AzureCredential.AccountKey("dGVycmFuZS1zZWNyZXQ=");

    private static final String ACCOUNT = "account";
    private static final String LOCK = "package-lock.json";
    private static final Path PINNED = Path.of("src/test/azurite");
    private static final Path INSTALLED = Path.of("target/azurite").toAbsolutePath();
    private static final Pattern LISTENING = Pattern.compile("listens on (http://\\S+)\\s");

    private final Process process;
    private final URI endpoint;

    /// @param folder for its log
    Azurite(Path folder) throws IOException, InterruptedException {
        install(folder.resolve("npm.log"));
        var log = folder.resolve("azurite.log");
        var main = INSTALLED.resolve("node_modules/azurite/dist/src/blob/main.js");
        var builder =
                new ProcessBuilder(
                                "node",
                                main.toString(),
                                "--blobHost",
                                "127.0.0.1",
                                "--blobPort",
                                "0",
                                "--inMemoryPersistence",
                                "--disableTelemetry",
                                "--silent")
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment().keySet().retainAll(List.of("PATH", "HOME"));
        builder.environment()
                .put("AZURITE_ACCOUNTS", ACCOUNT + ":" + ((AzureCredential.AccountKey) KEY).key());
        process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        await().atMost(Duration.ofMinutes(3))
                .until(() -> !process.isAlive() || LISTENING.matcher(Files.readString(log)).find());
        var listening = LISTENING.matcher(Files.readString(log));
        assertThat(listening.find()).as("Azurite has started: %s", Files.readString(log)).isTrue();
        endpoint = URI.create(listening.group(1));
        container().create();
    }

    private static void install(Path log) throws IOException, InterruptedException {
        var done = INSTALLED.resolve("installed-" + LOCK);
        if (Files.exists(done) && Files.mismatch(done, PINNED.resolve(LOCK)) < 0) {
            return;
        }
        Files.createDirectories(INSTALLED);
        Files.deleteIfExists(done);
        for (var name : List.of("package.json", LOCK)) {
            Files.copy(
                    PINNED.resolve(name),
                    INSTALLED.resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        var npm =
                new ProcessBuilder(
                                "npm",
                                "ci",
                                "--ignore-scripts",
                                "--omit=optional",
                                "--prefer-offline",
                                "--no-audit",
                                "--no-fund",
                                "--no-update-notifier")
                        .directory(INSTALLED.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        int status = npm.waitFor();
        assertThat(status).as("npm has installed Azurite: %s", Files.readString(log)).isZero();
        Files.copy(PINNED.resolve(LOCK), done);
    }

    URI endpoint() {
        return endpoint;
    }

    /// @param endpoint of the server or of a proxy before it
    static StorageConfig.Azblob config(
            URI endpoint,
            String container,
            String root,
            AzureCredential credential,
            Duration timeout) {
        return new StorageConfig.Azblob(
                endpoint.resolve("/" + ACCOUNT), ACCOUNT, container, root, credential, timeout);
    }

    /// @param permissions letters, as in a token's `sp`
    AzureCredential.SasToken token(String permissions) {
        var values =
                new BlobServiceSasSignatureValues(
                        OffsetDateTime.parse("2999-01-01T00:00:00Z"),
                        BlobContainerSasPermission.parse(permissions));
        return new AzureCredential.SasToken(container().generateSas(values));
    }

    private BlobContainerClient container() {
        var config = config(endpoint, CONTAINER, "", KEY, Duration.ofMinutes(1));
        return new AzureClients(config, new SystemClock()).container();
    }

    void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
