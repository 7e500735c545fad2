package terrane.engine.storage;

import com.azure.core.http.HttpClient;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;

import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/// The clients of Azure's SDK for one container, on the JDK's HTTP client, and their time limits.
final class AzureClients {
    /// The SDK pauses 100 ms to 400 ms between the attempts.
    static final int ATTEMPTS_MAX = 4;

    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    private static final Duration LAST_DELAY = Duration.ofMillis(400);

    /// The SDK's newest version may not have reached every region of Azure.
    private static final BlobServiceVersion VERSION = BlobServiceVersion.V2024_11_04;

    /// The SDK warns at every request about a header that it has set itself, and its Reactor logs
    /// an error for each request that a timeout ends. Failures reach us as exceptions. A field,
    /// because a logger without a reference to it loses its level.
    private static final List<Logger> SDK_LOGS =
            List.of(Logger.getLogger("com.azure"), Logger.getLogger("reactor"));

    private final StorageConfig.Azblob config;
    private final Clock clock;
    private final BlobContainerClient retrying;

    /// For creates: a repeated one would be refused because of its own first attempt.
    private final BlobContainerClient singleAttempt;

    AzureClients(StorageConfig.Azblob config, Clock clock) {
        SDK_LOGS.forEach(log -> log.setLevel(Level.OFF));
        this.config = config;
        this.clock = clock;
        var attemptTimeout = config.timeout().dividedBy(2);
        var http =
                new JdkHttpClientBuilder()
                        .connectionTimeout(attemptTimeout)
                        .writeTimeout(attemptTimeout)
                        .responseTimeout(attemptTimeout)
                        .readTimeout(attemptTimeout)
                        .build();
        this.retrying = client(http, ATTEMPTS_MAX);
        this.singleAttempt = client(http, 1);
    }

    private BlobContainerClient client(HttpClient http, int attempts) {
        var retries =
                new RequestRetryOptions(
                        RetryPolicyType.EXPONENTIAL,
                        attempts,
                        (Duration) null,
                        FIRST_DELAY,
                        LAST_DELAY,
                        null);
        var builder =
                new BlobContainerClientBuilder()
                        .endpoint(config.endpoint().toString())
                        .containerName(config.container())
                        .httpClient(http)
                        .serviceVersion(VERSION)
                        .retryOptions(retries);
        return switch (config.credential()) {
            case StorageConfig.AzureCredential.AccountKey(String key) ->
                    builder.credential(new StorageSharedKeyCredential(config.accountName(), key))
                            .buildClient();
            case StorageConfig.AzureCredential.SasToken(String token) ->
                    builder.sasToken(token).buildClient();
        };
    }

    BlobContainerClient container() {
        return retrying;
    }

    BlockBlobClient blob(String key) {
        return retrying.getBlobClient(key).getBlockBlobClient();
    }

    BlockBlobClient singleAttemptBlob(String key) {
        return singleAttempt.getBlobClient(key).getBlockBlobClient();
    }

    /// The source of a copy. An account's key covers it; a token must be named again.
    String urlOf(BlockBlobClient blob) {
        return switch (config.credential()) {
            case StorageConfig.AzureCredential.AccountKey _ -> blob.getBlobUrl();
            case StorageConfig.AzureCredential.SasToken(String token) ->
                    blob.getBlobUrl() + "?" + token;
        };
    }

    /// Gives one attempt another time than half the store's timeout. The JDK counts the sending of
    /// the content into it.
    static Context replyWithin(Duration limit) {
        return new Context("azure-response-timeout", limit);
    }

    /// Runs a call of the SDK, with its retries, for a limited time. The SDK's own limits would run
    /// it on a pool that is smaller than the number of our requests.
    ///
    /// @throws RuntimeException what the SDK has thrown, or [UncheckedIOException] after the limit
    <T> T within(Duration limit, Supplier<T> call) throws InterruptedException {
        var task = new FutureTask<>(call::get);
        Threads.virtual("azure-request", task);
        try {
            return clock.get(task, limit);
        } catch (TimeoutException e) {
            throw new UncheckedIOException(
                    new IOException("no reply within " + limit.toMillis() + " ms", e));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e.getCause());
        } finally {
            task.cancel(true);
        }
    }
}
