package terrane.engine.storage;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.List;

/// The server-side encryption that each request which begins an object asks S3 for. Parts take it
/// from their upload, and reads need none; S3 refuses the headers on both. A copy does not take it
/// from its source.
///
/// @param algorithm as in the header `x-amz-server-side-encryption`; empty for the bucket's default
/// @param kmsKeyId empty for the key that AWS manages
/// @param hasBucketKey false leaves it to the bucket whether it uses an S3 Bucket Key
public record S3Encryption(String algorithm, String kmsKeyId, boolean hasBucketKey) {
    private static final String KMS = "aws:kms";
    private static final List<String> ALGORITHMS = List.of("", "AES256", KMS, "aws:kms:dsse");

    public static final S3Encryption BUCKET_DEFAULT = new S3Encryption("", "", false);

    /// @throws TerraneException.Rejected if S3 would refuse the combination
    public S3Encryption {
        if (!ALGORITHMS.contains(algorithm)) {
            throw rejected("storage.s3.sse must be AES256, aws:kms or aws:kms:dsse", algorithm);
        }
        if (!kmsKeyId.isEmpty() && !algorithm.startsWith(KMS)) {
            throw rejected("storage.s3.sse.kms.key.id needs storage.s3.sse=aws:kms", algorithm);
        }
        if (hasBucketKey && !algorithm.equals(KMS)) {
            throw rejected("storage.s3.sse.bucket.key needs storage.s3.sse=aws:kms", algorithm);
        }
    }

    private static TerraneException rejected(String rule, String algorithm) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, "%s, not %s", rule, TerraneException.quoted(algorithm));
    }

    PutObjectRequest.Builder addTo(PutObjectRequest.Builder request) {
        return request.serverSideEncryption(header(algorithm))
                .ssekmsKeyId(header(kmsKeyId))
                .bucketKeyEnabled(bucketKeyHeader());
    }

    CopyObjectRequest.Builder addTo(CopyObjectRequest.Builder request) {
        return request.serverSideEncryption(header(algorithm))
                .ssekmsKeyId(header(kmsKeyId))
                .bucketKeyEnabled(bucketKeyHeader());
    }

    CreateMultipartUploadRequest.Builder addTo(CreateMultipartUploadRequest.Builder request) {
        return request.serverSideEncryption(header(algorithm))
                .ssekmsKeyId(header(kmsKeyId))
                .bucketKeyEnabled(bucketKeyHeader());
    }

    /// The SDK leaves out a header that is null.
    private static @Nullable String header(String value) {
        return value.isEmpty() ? null : value;
    }

    private @Nullable Boolean bucketKeyHeader() {
        return hasBucketKey ? Boolean.TRUE : null;
    }
}
