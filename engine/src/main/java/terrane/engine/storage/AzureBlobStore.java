package terrane.engine.storage;

import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.CopyStatusType;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.azure.storage.blob.options.BlockBlobStageBlockOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Stores objects as block blobs in a container of Azure Blob Storage.
///
/// A create is a Put Blob with `If-None-Match: *`; Azure refuses it with `BlobAlreadyExists`. A
/// large file is uploaded in blocks, which become a blob all at once. Azure itself deletes the
/// blocks of an unfinished upload after a week.
final class AzureBlobStore implements ObjectStore {
    /// @param blockBytes larger files are uploaded in blocks of this size
    /// @param pageNames how many names one request lists
    record Sizes(int blockBytes, int pageNames) {
        /// A block is in memory while it is sent. Azure lists at most 5,000 names at a time.
        static final Sizes DEFAULT = new Sizes(8 << 20, 5_000);
    }

    /// Azure accepts no more: 390 GiB.
    private static final int BLOCKS_MAX = 50_000;

    private static final Duration COPY_POLL_INTERVAL = Duration.ofMillis(200);

    private final Clock clock = new SystemClock();
    private final Randomness randomness = Randomness.system();
    private final AzureClients clients;
    private final RemoteRequests requests;
    private final StoreUse use;
    private final String root;
    private final Duration timeout;
    private final int blockBytes;
    private final int pageNames;

    /// Sends no request yet.
    ///
    /// @throws TerraneException.Rejected if a setting is wrong
    AzureBlobStore(StorageConfig.Azblob config, Sizes sizes) {
        this(config, sizes, StoreUse.CLUSTER);
    }

    AzureBlobStore(StorageConfig.Azblob config, Sizes sizes, StoreUse use) {
        ObjectNames.checkStorePrefix(config.root());
        this.use = use;
        this.root = config.root();
        this.timeout = config.timeout();
        this.blockBytes = sizes.blockBytes();
        this.pageNames = sizes.pageNames();
        this.clients = new AzureClients(config, clock);
        var place = "container=%s object=%s".formatted(config.container(), root);
        this.requests = new RemoteRequests(new AzureDialect(), use, place, timeout, clock);
    }

    @Override
    public CreateResult create(String name, byte[] content) throws InterruptedException {
        var blob = clients.singleAttemptBlob(key(name));
        var put =
                put(content).setRequestConditions(new BlobRequestConditions().setIfNoneMatch("*"));
        return requests.create(
                name,
                () -> {
                    try {
                        var _ =
                                clients.within(
                                        timeout,
                                        () ->
                                                blob.uploadWithResponse(
                                                        put,
                                                        null,
                                                        AzureClients.replyWithin(timeout)));
                        return CreateResult.CREATED;
                    } catch (BlobStorageException e) {
                        if (BlobErrorCode.BLOB_ALREADY_EXISTS.equals(e.getErrorCode())) {
                            return CreateResult.REFUSED;
                        }
                        throw e;
                    }
                });
    }

    @Override
    public void upload(String name, Path file) throws InterruptedException {
        var blob = clients.blob(key(name));
        var _ = requests.run("upload", name, () -> upload(name, blob, file));
    }

    /// @return the size of the file
    private long upload(String name, BlockBlobClient blob, Path file)
            throws IOException, InterruptedException {
        long sizeBytes = Files.size(file);
        long maxBytes = (long) BLOCKS_MAX * blockBytes;
        if (sizeBytes > maxBytes) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "file is too large for shared storage: object=%s sizeBytes=%d maxBytes=%d",
                    name,
                    sizeBytes,
                    maxBytes);
        }
        if (sizeBytes > blockBytes) {
            try (var in = Files.newInputStream(file)) {
                var ids = stageBlocks(blob, in);
                var _ =
                        clients.within(
                                transferTimeout(blockBytes), () -> blob.commitBlockList(ids, true));
            }
        } else {
            var put = put(Files.readAllBytes(file));
            var limit = transferTimeout(sizeBytes);
            var _ =
                    clients.within(
                            limit,
                            () ->
                                    blob.uploadWithResponse(
                                            put, null, AzureClients.replyWithin(limit)));
        }
        return sizeBytes;
    }

    /// @return the ids of the blocks, in order
    private List<String> stageBlocks(BlockBlobClient blob, InputStream in)
            throws IOException, InterruptedException {
        // Its own ids, so that no late block of an earlier upload replaces one of this upload.
        var upload = randomness.nextUuid();
        var limit = transferTimeout(blockBytes);
        var ids = new ArrayList<String>();
        for (byte[] block = in.readNBytes(blockBytes);
                block.length > 0;
                block = in.readNBytes(blockBytes)) {
            // Azure wants all ids of a blob to have one length.
            var text = upload + "-" + (100_000 + ids.size());
            var id = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
            var stage =
                    new BlockBlobStageBlockOptions(id, BinaryData.fromBytes(block))
                            .setContentMd5(md5(block));
            var _ =
                    clients.within(
                            limit,
                            () ->
                                    blob.stageBlockWithResponse(
                                            stage, null, AzureClients.replyWithin(limit)));
            ids.add(id);
        }
        return ids;
    }

    /// Azure copies in the background, and shows an empty blob meanwhile. Within one account it has
    /// mostly finished when it replies.
    @Override
    public boolean copy(String name, String copy) throws InterruptedException {
        var from = clients.blob(key(name));
        var to = clients.blob(key(copy));
        return requests.run("copy", name, () -> copy(from, to));
    }

    private boolean copy(BlockBlobClient from, BlockBlobClient to) throws InterruptedException {
        long sizeBytes;
        try {
            sizeBytes = clients.within(timeout, from::getProperties).getBlobSize();
        } catch (BlobStorageException e) {
            rethrowUnlessAbsent(e);
            return false;
        }
        long deadlineNanos = clock.nanosAfter(transferTimeout(sizeBytes));
        try {
            // The SDK sends the request when it makes the poller.
            var _ = clients.within(timeout, () -> to.beginCopy(clients.urlOf(from), null));
        } catch (BlobStorageException e) {
            // An earlier call is still copying the same content.
            if (!BlobErrorCode.PENDING_COPY_OPERATION.equals(e.getErrorCode())) {
                throw e;
            }
        }
        var state = clients.within(timeout, to::getProperties);
        while (state.getCopyStatus() == CopyStatusType.PENDING && !clock.passed(deadlineNanos)) {
            clock.sleep(COPY_POLL_INTERVAL);
            state = clients.within(timeout, to::getProperties);
        }
        if (state.getCopyStatus() != CopyStatusType.SUCCESS || state.getBlobSize() != sizeBytes) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "object store has not finished a copy; try again: object=%s status=%s"
                            + " reason=%s",
                    to.getBlobName(),
                    state.getCopyStatus(),
                    state.getCopyStatusDescription());
        }
        return true;
    }

    @Override
    public Optional<byte[]> read(String name) throws InterruptedException {
        return read(name, null, timeout);
    }

    @Override
    public Optional<byte[]> read(String name, long position, int length)
            throws InterruptedException {
        return read(
                name,
                new BlobRange(position, (long) length),
                transferTimeout(RemoteRequests.RANGES_AT_ONCE * length));
    }

    private Optional<byte[]> read(String name, @Nullable BlobRange range, Duration limit)
            throws InterruptedException {
        var blob = clients.blob(key(name));
        var out = new ByteArrayOutputStream();
        boolean exists = requests.run("read", name, () -> get(blob, range, out, limit));
        return exists ? Optional.of(out.toByteArray()) : Optional.empty();
    }

    @Override
    public boolean download(String name, Path file) throws InterruptedException {
        var blob = clients.blob(key(name));
        return requests.run("download", name, () -> download(blob, file));
    }

    private boolean download(BlockBlobClient blob, Path file)
            throws IOException, InterruptedException {
        var part = DurableFiles.partFile(file);
        try {
            try (var out = Files.newOutputStream(part)) {
                // The size is not known yet. The client ends a transfer that makes no progress.
                if (!get(blob, null, out, transferTimeout((long) BLOCKS_MAX * blockBytes))) {
                    return false;
                }
            }
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /// @return false if there is no such blob
    private boolean get(
            BlockBlobClient blob, @Nullable BlobRange range, OutputStream out, Duration limit)
            throws InterruptedException {
        var resume = new DownloadRetryOptions().setMaxRetryRequests(AzureClients.ATTEMPTS_MAX - 1);
        try {
            var _ =
                    clients.within(
                            limit,
                            () ->
                                    blob.downloadStreamWithResponse(
                                            out, range, resume, null, false, null, Context.NONE));
            return true;
        } catch (BlobStorageException e) {
            if (e.getStatusCode() == 416) { // the blob ends before the range
                return true;
            }
            rethrowUnlessAbsent(e);
            return false;
        }
    }

    @Override
    public List<ObjectInfo> list(String prefix) throws InterruptedException {
        var options =
                new ListBlobsOptions()
                        .setPrefix(root + use.prefix(prefix))
                        .setMaxResultsPerPage(pageNames);
        return requests.run("list", prefix, () -> list(options));
    }

    private List<ObjectInfo> list(ListBlobsOptions options) throws InterruptedException {
        var found = new ArrayList<ObjectInfo>();
        String next = null;
        do {
            var token = next;
            var page =
                    clients.within(
                            timeout,
                            () ->
                                    clients.container()
                                            .listBlobs(options, token, null)
                                            .iterableByPage()
                                            .iterator()
                                            .next());
            page.getValue().forEach(blob -> found.add(info(blob)));
            next = page.getContinuationToken();
        } while (next != null && !next.isEmpty());
        found.sort(Comparator.comparing(ObjectInfo::name));
        return found;
    }

    private ObjectInfo info(BlobItem blob) {
        return new ObjectInfo(
                blob.getName().substring(root.length()),
                blob.getProperties().getContentLength(),
                blob.getProperties().getLastModified().toInstant());
    }

    @Override
    public void delete(String name) throws InterruptedException {
        var blob = clients.blob(key(name));
        var _ = requests.run("delete", name, () -> delete(blob));
    }

    /// @return whether there was such a blob
    private boolean delete(BlockBlobClient blob) throws InterruptedException {
        try {
            var _ =
                    clients.within(
                            timeout, () -> blob.deleteWithResponse(null, null, null, Context.NONE));
            return true;
        } catch (BlobStorageException e) {
            rethrowUnlessAbsent(e);
            return false;
        }
    }

    @Override
    public void close() {
        // The SDK has no way to close its HTTP client. The JDK ends one that nothing refers to.
    }

    private String key(String name) {
        return root + use.name(name);
    }

    /// Allows a transfer a second more for each MiB.
    private Duration transferTimeout(long sizeBytes) {
        return timeout.plusSeconds(sizeBytes >> 20);
    }

    /// A missing container has status 404 too, and must not look like an empty store.
    private static void rethrowUnlessAbsent(BlobStorageException e) {
        if (!BlobErrorCode.BLOB_NOT_FOUND.equals(e.getErrorCode())) {
            throw e;
        }
    }

    private static BlockBlobSimpleUploadOptions put(byte[] content) {
        return new BlockBlobSimpleUploadOptions(BinaryData.fromBytes(content))
                .setContentMd5(md5(content));
    }

    /// Azure checks it against what has arrived.
    private static byte[] md5(byte[] content) {
        try {
            return MessageDigest.getInstance("MD5").digest(content);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no MD5", e);
        }
    }
}
