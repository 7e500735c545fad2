package terrane.engine.storage;

import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

import terrane.core.ErrorCode;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Stores objects in a bucket on S3, or on a store with the same API.
///
/// A create is a PUT with `If-None-Match: *`. Status 412 means that there was an object before.
/// After a 409, which AWS sends while another create of the name is in progress, and after a lost
/// reply the outcome is unknown.
public final class S3ObjectStore implements ObjectStore {
    /// 156 GiB. Flushed and compacted files are far smaller.
    private static final long UPLOAD_BYTES_MAX =
            (long) MultipartUploader.PARTS_MAX * MultipartUploader.PART_BYTES;

    /// The SDK pauses up to 100 ms, 200 ms and 400 ms between the attempts.
    private static final int ATTEMPTS_MAX = 4;

    private final SdkHttpClient http;

    /// Repeats failed requests by itself: for everything that may be done twice.
    private final S3Client retryingClient;

    /// Sends each request once, for creates. If the SDK repeated a create whose reply was lost, the
    /// store would refuse it because of the first attempt, and the caller would believe that
    /// another node had won.
    private final S3Client singleAttemptClient;

    private final AwsCredentialsProvider credentials;
    private final StoreUse use;
    private final RemoteRequests requests;
    private final MultipartUploader uploader;
    private final S3Encryption encryption;
    private final int partBytes;
    private final long copyPartBytes;
    private final String bucket;
    private final String prefix;
    private final Duration timeout;

    /// @param partBytes larger files are uploaded in parts of this size
    S3ObjectStore(StorageConfig.S3 config, int partBytes) {
        this(
                config,
                credentials(config.credentials()),
                partBytes,
                MultipartUploader.COPY_PART_BYTES);
    }

    /// @param copyPartBytes larger objects are copied in parts of this size
    S3ObjectStore(
            StorageConfig.S3 config,
            AwsCredentialsProvider credentials,
            int partBytes,
            long copyPartBytes) {
        this(config, credentials, partBytes, copyPartBytes, StoreUse.CLUSTER);
    }

    private S3ObjectStore(
            StorageConfig.S3 config,
            AwsCredentialsProvider credentials,
            int partBytes,
            long copyPartBytes,
            StoreUse use) {
        this.credentials = credentials;
        this.use = use;
        var attemptTimeout = config.timeout().dividedBy(2);
        this.http =
                Apache5HttpClient.builder()
                        .maxConnections(RemoteRequests.REQUESTS_MAX)
                        .connectionTimeout(attemptTimeout)
                        .connectionAcquisitionTimeout(config.timeout())
                        .socketTimeout(attemptTimeout)
                        // Saves each small create a round trip. The SDK still sends the header
                        // Expect before a large one.
                        .expectContinueEnabled(false)
                        .build();
        this.retryingClient = client(config, ATTEMPTS_MAX, attemptTimeout);
        this.singleAttemptClient = client(config, 1, config.timeout());
        this.bucket = config.bucket();
        this.prefix = config.prefix();
        this.timeout = config.timeout();
        this.partBytes = partBytes;
        this.copyPartBytes = copyPartBytes;
        this.encryption = config.encryption();
        this.requests =
                new RemoteRequests(
                        new AwsDialect(token(config.credentials())),
                        use,
                        "bucket=%s object=%s".formatted(bucket, prefix),
                        timeout,
                        new SystemClock());
        this.uploader =
                new MultipartUploader(
                        retryingClient,
                        bucket,
                        encryption,
                        partBytes,
                        transferTimeout(partBytes),
                        transferTimeout(copyPartBytes));
    }

    /// Sends no request yet.
    ///
    /// @throws TerraneException.Rejected if the prefix is neither empty nor a name with a slash at
    ///   its end
    public static S3ObjectStore open(StorageConfig.S3 config) {
        return open(config, StoreUse.CLUSTER);
    }

    static S3ObjectStore open(StorageConfig.S3 config, StoreUse use) {
        ObjectNames.checkStorePrefix(config.prefix());
        return new S3ObjectStore(
                config,
                credentials(config.credentials()),
                MultipartUploader.PART_BYTES,
                MultipartUploader.COPY_PART_BYTES,
                use);
    }

    private S3Client client(StorageConfig.S3 config, int attempts, Duration attemptTimeout) {
        var builder =
                S3Client.builder()
                        .httpClient(http)
                        .region(Region.of(config.region()))
                        .forcePathStyle(config.pathStyle())
                        .credentialsProvider(credentials)
                        .overrideConfiguration(o ->
                                o.apiCallTimeout(config.timeout())
                                        .apiCallAttemptTimeout(attemptTimeout)
                                        .retryStrategy(r -> r.maxAttempts(attempts)));
        config.endpoint().ifPresent(builder::endpointOverride);
        if (use == StoreUse.USER_FILES) {
            // The mode `auto`, which the environment can set, asks the instance for its region.
            builder.defaultsMode(DefaultsMode.LEGACY);
        }
        return builder.build();
    }

    private static AwsCredentialsProvider credentials(StorageConfig.Credentials credentials) {
        return switch (credentials) {
            case StorageConfig.Credentials.Environment _ ->
                    DefaultCredentialsProvider.builder().build();
            case StorageConfig.Credentials.KeyPair pair ->
                    StaticCredentialsProvider.create(
                            AwsBasicCredentials.create(pair.keyId(), pair.secret()));
            case StorageConfig.Credentials.Anonymous _ -> AnonymousCredentialsProvider.create();
            case StorageConfig.Credentials.Temporary(var keyId, var secret, var token) ->
                    StaticCredentialsProvider.create(
                            AwsSessionCredentials.create(keyId, secret.value(), token.value()));
        };
    }

    /// What requests carry in plain text, so that a store may quote it in its errors.
    private static Optional<String> token(StorageConfig.Credentials credentials) {
        return credentials instanceof StorageConfig.Credentials.Temporary temporary
                ? Optional.of(temporary.token().value())
                : Optional.empty();
    }

    @Override
    public CreateResult create(String name, byte[] content) throws InterruptedException {
        String key = key(name);
        try {
            // Within the PUT, a failure to get credentials would look like a lost reply.
            var _ = credentials.resolveCredentials();
        } catch (RuntimeException e) {
            throw requests.denied("create", name, e);
        }
        return requests.create(
                name,
                () -> {
                    singleAttemptClient.putObject(
                            r -> encryption.addTo(r).bucket(bucket).key(key).ifNoneMatch("*"),
                            RequestBody.fromBytes(content));
                    return CreateResult.CREATED;
                });
    }

    @Override
    public void upload(String name, Path file) throws InterruptedException {
        String key = key(name);
        var _ = requests.run("upload", name, () -> upload(name, key, file));
    }

    /// @return the size of the file
    private long upload(String name, String key, Path file) throws IOException {
        long sizeBytes = Files.size(file);
        if (sizeBytes > UPLOAD_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "file is too large for shared storage: object=%s sizeBytes=%d maxBytes=%d",
                    name,
                    sizeBytes,
                    UPLOAD_BYTES_MAX);
        }
        if (sizeBytes > partBytes) {
            uploader.upload(key, file);
        } else {
            retryingClient.putObject(
                    r ->
                            encryption
                                    .addTo(r)
                                    .bucket(bucket)
                                    .key(key)
                                    .overrideConfiguration(transferTimeout(sizeBytes)),
                    RequestBody.fromFile(file));
        }
        return sizeBytes;
    }

    @Override
    public boolean copy(String name, String copy) throws InterruptedException {
        String from = key(name);
        String to = key(copy);
        return requests.run("copy", name, () -> copyKey(from, to));
    }

    private boolean copyKey(String from, String to) {
        try {
            long sizeBytes =
                    retryingClient.headObject(r -> r.bucket(bucket).key(from)).contentLength();
            if (sizeBytes > copyPartBytes) {
                uploader.copy(from, to, sizeBytes, copyPartBytes);
            } else {
                retryingClient.copyObject(r ->
                        encryption
                                .addTo(r)
                                .sourceBucket(bucket)
                                .sourceKey(from)
                                .destinationBucket(bucket)
                                .destinationKey(to)
                                .overrideConfiguration(transferTimeout(sizeBytes)));
            }
            return true;
        } catch (NoSuchKeyException e) {
            return false;
        }
    }

    @Override
    public Optional<byte[]> read(String name) throws InterruptedException {
        var request = GetObjectRequest.builder().bucket(bucket).key(key(name)).build();
        return requests.run("read", name, () -> get(request));
    }

    @Override
    public Optional<byte[]> read(String name, long position, int length)
            throws InterruptedException {
        var request =
                GetObjectRequest.builder()
                        .bucket(bucket)
                        .key(key(name))
                        .range("bytes=" + position + "-" + (position + length - 1))
                        .overrideConfiguration(
                                transferTimeout(RemoteRequests.RANGES_AT_ONCE * length))
                        .build();
        return requests.run("read", name, () -> get(request));
    }

    private Optional<byte[]> get(GetObjectRequest request) {
        try {
            return Optional.of(retryingClient.getObject(request, S3ObjectStore::body));
        } catch (NoSuchKeyException e) {
            return Optional.empty();
        } catch (S3Exception e) {
            if (e.statusCode() == 416) { // the object ends before the position
                return Optional.of(new byte[0]);
            }
            throw e;
        }
    }

    /// The SDK's own method allocates four times the length.
    private static byte[] body(GetObjectResponse response, InputStream stream) {
        try {
            Long length = response.contentLength();
            if (length == null) {
                return stream.readAllBytes();
            }
            byte[] bytes = new byte[Math.toIntExact(length)];
            // The SDK compares the checksum at the end of the stream.
            if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length || stream.read() >= 0) {
                throw new IOException("it has another length than its header says");
            }
            return bytes;
        } catch (IOException e) {
            throw RetryableException.create("cannot read the reply: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean download(String name, Path file) throws InterruptedException {
        String key = key(name);
        return requests.run("download", name, () -> downloadKey(key, file));
    }

    private boolean downloadKey(String key, Path file) throws IOException {
        var part = DurableFiles.partFile(file);
        try {
            Files.deleteIfExists(part);
            retryingClient.getObject(
                    r ->
                            r.bucket(bucket)
                                    .key(key)
                                    .overrideConfiguration(transferTimeout(UPLOAD_BYTES_MAX)),
                    ResponseTransformer.toFile(part));
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (NoSuchKeyException e) {
            return false;
        }
    }

    @Override
    public List<ObjectInfo> list(String namePrefix) throws InterruptedException {
        var keyPrefix = prefix + use.prefix(namePrefix);
        return requests.run("list", namePrefix, () -> listKeys(r -> r.prefix(keyPrefix)));
    }

    @Override
    public List<ObjectInfo> listAfter(String namePrefix, String name) throws InterruptedException {
        var keyPrefix = prefix + use.prefix(namePrefix);
        var after = key(name);
        var found =
                requests.run(
                        "list",
                        namePrefix,
                        () -> listKeys(r -> r.prefix(keyPrefix).startAfter(after)));
        // A store may ignore start-after.
        return found.stream().filter(object -> object.name().compareTo(name) > 0).toList();
    }

    private List<ObjectInfo> listKeys(Consumer<ListObjectsV2Request.Builder> keys) {
        var found = new ArrayList<ObjectInfo>();
        for (var object :
                retryingClient
                        .listObjectsV2Paginator(r -> keys.accept(r.bucket(bucket)))
                        .contents()) {
            found.add(
                    new ObjectInfo(
                            object.key().substring(prefix.length()),
                            object.size(),
                            object.lastModified()));
        }
        found.sort(Comparator.comparing(ObjectInfo::name)); // not every store sorts
        return found;
    }

    @Override
    public void delete(String name) throws InterruptedException {
        String key = key(name);
        var _ =
                requests.run(
                        "delete",
                        name,
                        () -> retryingClient.deleteObject(r -> r.bucket(bucket).key(key)));
    }

    @Override
    public int deleteAbandonedUploads() throws InterruptedException {
        return requests.run(
                "list unfinished uploads",
                "",
                () -> uploader.abortAbandoned(prefix, MultipartUploader.ABANDONED_TIMEOUT));
    }

    @Override
    public void close() {
        retryingClient.close();
        singleAttemptClient.close();
        http.close();
    }

    private String key(String name) {
        return prefix + use.name(name);
    }

    /// Allows a transfer a second more for each MiB. The socket's timeout ends one that makes no
    /// progress.
    private AwsRequestOverrideConfiguration transferTimeout(long sizeBytes) {
        var transferTimeout = timeout.plusSeconds(sizeBytes >> 20);
        return AwsRequestOverrideConfiguration.builder()
                .apiCallTimeout(transferTimeout)
                .apiCallAttemptTimeout(transferTimeout)
                .build();
    }

    private record AwsDialect(Optional<String> token) implements RemoteRequests.Dialect {
        @Override
        public OptionalInt status(RuntimeException e) {
            return e instanceof S3Exception reply
                    ? OptionalInt.of(reply.statusCode())
                    : OptionalInt.empty();
        }

        @Override
        public String reason(RuntimeException e) {
            return token.map(text -> describe(e).replace(text, Secret.HIDDEN)).orElse(describe(e));
        }

        private static String describe(RuntimeException e) {
            if (e instanceof S3Exception reply
                    && reply.awsErrorDetails() != null
                    && reply.awsErrorDetails().errorCode() != null) {
                return reply.awsErrorDetails().errorCode() + ": " + e.getMessage();
            }
            return e instanceof SdkException ? String.valueOf(e.getMessage()) : e.toString();
        }

        @Override
        public boolean isInterrupt(RuntimeException e) {
            return e instanceof AbortedException;
        }
    }
}
