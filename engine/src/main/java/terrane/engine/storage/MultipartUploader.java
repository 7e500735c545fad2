package terrane.engine.storage;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/// Uploads large files to S3 in parts, so that a lost connection costs one part and not all. The
/// parts take room in the bucket until the upload is completed or aborted.
///
/// AWS wants the three steps of an upload to agree: parts and the completion may carry checksums
/// only if the beginning has named their algorithm, and then the completion must list them all. An
/// upload names CRC32 in all three. A copy names none: its bytes do not leave the store, and MinIO
/// refuses copied parts in an upload with checksums.
final class MultipartUploader {
    /// A part is in memory while it is sent. At most two flushes or compactions upload at a time.
    static final int PART_BYTES = 16 << 20;

    /// S3 copies at most 5 GiB with one request.
    static final long COPY_PART_BYTES = 1L << 30;

    /// S3 accepts no more.
    static final int PARTS_MAX = 10_000;

    /// A node that ended during an upload did not abort it. No upload takes as long: the largest
    /// file takes three days if each part needs its whole timeout.
    static final Duration ABANDONED_TIMEOUT = Duration.ofDays(7);

    private static final System.Logger LOG = System.getLogger(MultipartUploader.class.getName());

    private final S3Client client;
    private final String bucket;
    private final S3Encryption encryption;
    private final int partBytes;
    private final AwsRequestOverrideConfiguration partTimeout;
    private final AwsRequestOverrideConfiguration copyTimeout;

    /// Null if the SDK's own setting turns checksums off, for a store that does not know them.
    private final @Nullable ChecksumAlgorithm checksum;

    /// @param client repeats failed requests by itself
    /// @param partTimeout for one part with its retries
    /// @param copyTimeout the same for a part that the store copies
    MultipartUploader(
            S3Client client,
            String bucket,
            S3Encryption encryption,
            int partBytes,
            AwsRequestOverrideConfiguration partTimeout,
            AwsRequestOverrideConfiguration copyTimeout) {
        this.client = client;
        this.bucket = bucket;
        this.encryption = encryption;
        this.partBytes = partBytes;
        this.partTimeout = partTimeout;
        this.copyTimeout = copyTimeout;
        var calculation = client.serviceClientConfiguration().requestChecksumCalculation();
        this.checksum =
                calculation == RequestChecksumCalculation.WHEN_REQUIRED
                        ? null
                        : ChecksumAlgorithm.CRC32;
    }

    /// Uploads a file. If that fails, nothing is left of it.
    ///
    /// @throws SdkException if the store does not take it
    /// @throws IOException if the file cannot be read
    void upload(String key, Path file) throws IOException {
        var id = begin(key, checksum);
        try {
            var parts = uploadParts(key, id, file);
            complete(key, id, parts, Files.size(file));
        } catch (AbortedException e) {
            // The process ends. It must not wait for the store; another node aborts the upload.
            throw e;
        } catch (RuntimeException | IOException e) {
            abort(key, id);
            throw e;
        }
    }

    /// Copies a large object within the bucket. If that fails, nothing is left of the copy.
    void copy(String from, String to, long sizeBytes, long copyPartBytes) {
        var id = begin(to, null);
        try {
            var parts = new ArrayList<CompletedPart>();
            for (long at = 0; at < sizeBytes; at += copyPartBytes) {
                long last = Math.min(sizeBytes, at + copyPartBytes) - 1;
                parts.add(copyPart(from, to, id, parts.size() + 1, "bytes=" + at + "-" + last));
            }
            complete(to, id, parts, sizeBytes);
        } catch (AbortedException e) {
            throw e;
        } catch (RuntimeException e) {
            abort(to, id);
            throw e;
        }
    }

    /// @return the id of the upload
    private String begin(String key, @Nullable ChecksumAlgorithm algorithm) {
        return client.createMultipartUpload(r ->
                        encryption.addTo(r).bucket(bucket).key(key).checksumAlgorithm(algorithm))
                .uploadId();
    }

    private CompletedPart copyPart(String from, String to, String id, int number, String range) {
        var part =
                client.uploadPartCopy(r ->
                        r.sourceBucket(bucket)
                                .sourceKey(from)
                                .destinationBucket(bucket)
                                .destinationKey(to)
                                .uploadId(id)
                                .partNumber(number)
                                .copySourceRange(range)
                                .overrideConfiguration(copyTimeout));
        return CompletedPart.builder()
                .partNumber(number)
                .eTag(part.copyPartResult().eTag())
                .build();
    }

    private List<CompletedPart> uploadParts(String key, String id, Path file) throws IOException {
        var parts = new ArrayList<CompletedPart>();
        byte[] buffer = new byte[partBytes];
        try (InputStream in = Files.newInputStream(file)) {
            int length = in.readNBytes(buffer, 0, partBytes);
            while (length > 0) {
                parts.add(uploadPart(key, id, parts.size() + 1, buffer, length));
                length = in.readNBytes(buffer, 0, partBytes);
            }
        }
        return parts;
    }

    private CompletedPart uploadPart(String key, String id, int number, byte[] bytes, int length) {
        var body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(bytes, 0, length),
                        length,
                        "application/octet-stream");
        // Computed here, because not every store repeats it in its reply.
        var crc32 = checksum == null ? null : crc32(bytes, length);
        var part =
                client.uploadPart(
                        r ->
                                r.bucket(bucket)
                                        .key(key)
                                        .uploadId(id)
                                        .partNumber(number)
                                        .checksumCRC32(crc32)
                                        .overrideConfiguration(partTimeout),
                        body);
        return CompletedPart.builder()
                .partNumber(number)
                .eTag(part.eTag())
                .checksumCRC32(crc32)
                .build();
    }

    private static String crc32(byte[] bytes, int length) {
        var crc = new CRC32();
        crc.update(bytes, 0, length);
        return Base64.getEncoder()
                .encodeToString(
                        ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    /// Makes the parts an object. The store may do that although the request fails: its reply was
    /// lost, and when the client repeated the request, the store did not know the upload any more.
    private void complete(String key, String id, List<CompletedPart> parts, long sizeBytes) {
        try {
            client.completeMultipartUpload(r ->
                    r.bucket(bucket)
                            .key(key)
                            .uploadId(id)
                            .multipartUpload(upload -> upload.parts(parts))
                            .overrideConfiguration(partTimeout));
        } catch (AbortedException e) {
            throw e;
        } catch (RuntimeException e) {
            boolean isDenied = e instanceof S3Exception reply && reply.statusCode() == 403;
            if (isDenied || !exists(key, sizeBytes)) {
                throw e;
            }
        }
    }

    /// No other caller uses the name, so an object of this size is the one that was uploaded.
    private boolean exists(String key, long sizeBytes) {
        try {
            var object = client.headObject(r -> r.bucket(bucket).key(key));
            return object.contentLength() == sizeBytes;
        } catch (NoSuchKeyException e) {
            return false;
        }
    }

    private void abort(String key, String id) {
        try {
            client.abortMultipartUpload(r -> r.bucket(bucket).key(key).uploadId(id));
        } catch (RuntimeException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "parts of a failed upload stay in the store for some days: object={0}"
                            + " error={1}",
                    key,
                    e.getMessage());
        }
    }

    /// Aborts uploads that were begun longer ago than a timeout. Compares times of the store's
    /// clock only.
    ///
    /// @return how many
    int abortAbandoned(String prefix, Duration timeout) {
        int aborted = 0;
        for (var page :
                client.listMultipartUploadsPaginator(r -> r.bucket(bucket).prefix(prefix))) {
            var now = time(page);
            for (var upload : page.uploads()) {
                if (now.isPresent() && upload.initiated().isBefore(now.get().minus(timeout))) {
                    client.abortMultipartUpload(
                            r -> r.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()));
                    aborted++;
                }
            }
        }
        return aborted;
    }

    private static Optional<Instant> time(ListMultipartUploadsResponse response) {
        try {
            return response.sdkHttpResponse()
                    .firstMatchingHeader("Date")
                    .map(DateTimeFormatter.RFC_1123_DATE_TIME::parse)
                    .map(Instant::from);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
