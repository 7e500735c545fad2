package terrane.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore.CreateResult;
import terrane.engine.storage.StrictS3Server.Condition;
import terrane.engine.storage.StrictS3Server.S3Reply;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/// The store keeps to the rules of AWS, and tells a store that breaks ours.
class S3RulesIT {
    private static final int PART_BYTES = 1000;
    private static final String SSE = StrictS3Server.SSE;

    @TempDir Path folder;
    private StrictS3Server server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        server = new StrictS3Server();
        store = open(S3Encryption.BUCKET_DEFAULT);
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
    }

    @Test
    void uploadsAndCopiesInPartsKeepToTheRulesOnChecksums() throws Exception {
        writeInEveryWay(store);
        assertThat(server.requests()).allSatisfy(sent -> assertThat(sent.encryption()).isEmpty());
    }

    @Test
    void filesOfUsersAreReachedWithTheGivenCredentialsAlone() throws Exception {
        try (var files = openUserFiles(new StorageConfig.Credentials.Anonymous())) {
            assertThat(files.read("städte a")).isEmpty();
            assertThat(server.requests().getLast().key()).isEqualTo("städte a");
            assertThat(server.requests().getLast().headers()).doesNotContainKey("authorization");
        }
        server.replyAlways(StrictS3Server.S3Reply.error(400, "InvalidToken", "unknown: hush"));
        try (var files =
                openUserFiles(
                        new StorageConfig.Credentials.Temporary(
                                "key", new Secret("secret"), new Secret("hush")))) {
            assertThatThrownBy(() -> files.read("a")).hasMessageContaining("unknown: ***");
        }
    }

    private ObjectStore openUserFiles(StorageConfig.Credentials credentials) {
        return ObjectStore.openUserFiles(
                new StorageConfig.S3(
                        Optional.of(server.endpoint()),
                        "us-east-1",
                        S3Server.BUCKET,
                        "",
                        true,
                        credentials,
                        Duration.ofSeconds(60)));
    }

    @Test
    void partThatIsDamagedOnItsWayIsNotStored() throws InterruptedException {
        server.damageParts();
        assertThatThrownBy(() -> upload(store, "a", 2 * PART_BYTES))
                .hasMessageContaining("BadDigest");
        assertThat(store.read("a")).isEmpty();
        assertThat(server.unfinishedUploads()).isZero();
    }

    @Test
    void settingOfTheSdkTurnsAllChecksumsOff() throws Exception {
        System.setProperty("aws.requestChecksumCalculation", "when_required");
        try (var plain = open(S3Encryption.BUCKET_DEFAULT)) {
            writeInEveryWay(plain);
        } finally {
            System.clearProperty("aws.requestChecksumCalculation");
        }
        assertThat(server.requests())
                .flatMap(sent -> sent.headers().keySet())
                .noneMatch(name -> name.toString().matches(".*checksum-(crc|algorithm).*"));
    }

    @ParameterizedTest
    @CsvSource({
        "AES256,'',false",
        "aws:kms,'',false",
        "aws:kms,key,true",
        "aws:kms:dsse,key,false"
    })
    void everyWriteAsksForTheEncryptionThatAPolicyDemands(
            String algorithm, String key, boolean hasBucketKey) throws Exception {
        var headers = new HashMap<>(Map.of(SSE, algorithm));
        if (!key.isEmpty()) {
            headers.put(SSE + "-aws-kms-key-id", key);
        }
        if (hasBucketKey) {
            headers.put(SSE + "-bucket-key-enabled", "true");
        }
        server.demandEncryption(headers);
        try (var encrypting = open(new S3Encryption(algorithm, key, hasBucketKey))) {
            writeInEveryWay(encrypting);
        }
        assertThat(server.requests())
                .filteredOn(StrictS3Server.S3Request::beginsObject)
                .hasSize(5)
                .allSatisfy(sent -> assertThat(sent.encryption()).isEqualTo(headers));
        assertThatThrownBy(() -> StorageCheck.checkFitness(store, Randomness.system()))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("explicit deny");
    }

    @ParameterizedTest
    @CsvSource({"kms,'',false", "'',key,false", "AES256,key,false", "aws:kms:dsse,'',true"})
    void encryptionThatS3WouldRefuseIsRefusedAtOnce(
            String algorithm, String key, boolean hasBucketKey) {
        assertThatThrownBy(() -> new S3Encryption(algorithm, key, hasBucketKey))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("storage.s3.sse");
    }

    @Test
    void storeThatHonoursTheConditionIsFit() throws InterruptedException {
        StorageCheck.checkFitness(store, Randomness.system());
        assertThat(server.requests()).hasSize(4);
        StorageCheck.checkFitness(store, Randomness.system());
        assertThat(server.requests()).hasSize(7);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HONOURED")
    void storeThatDoesNotHonourTheConditionIsUnfitAtEveryStart(Condition condition)
            throws InterruptedException {
        server.setCondition(condition);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> StorageCheck.checkFitness(store, Randomness.system()))
                    .hasMessageContaining("If-None-Match")
                    .isInstanceOfSatisfying(
                            TerraneException.Rejected.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_UNFIT));
        }
        server.setCondition(Condition.HONOURED);
        StorageCheck.checkFitness(store, Randomness.system());
        assertThat(store.list("")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"403,AccessDenied", "400,KMS.DisabledException", "404,NoSuchBucket"})
    void deniedRequestIsLoggedOnceWithItsReasonAndIsNotUnknown(int status, String code) {
        server.replyAlways(S3Reply.error(status, code, "the reason"));
        var lines = new ArrayList<String>();
        var logger = Logger.getLogger(RemoteRequests.class.getName());
        logger.setFilter(record -> !lines.add(new SimpleFormatter().formatMessage(record)));
        try {
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> store.create("a", new byte[1]))
                        .hasMessageContaining(code + ": the reason")
                        .isInstanceOfSatisfying(
                                TerraneException.Unavailable.class,
                                e -> assertThat(StorageDeniedException.isCauseOf(e)).isTrue());
            }
            assertThat(lines)
                    .singleElement()
                    .asString()
                    .contains("create", "the reason", "object=a", "TRN-051");
            assertThatThrownBy(() -> StorageCheck.checkAccess(store)).hasMessageContaining(code);
        } finally {
            logger.setFilter(null);
        }
    }

    @ParameterizedTest
    @CsvSource({"409,ConditionalRequestConflict", "500,InternalError", "503,SlowDown"})
    void createThatTheStoreMayHaveCarriedOutIsUnknown(int status, String code)
            throws InterruptedException {
        server.replyAlways(S3Reply.error(status, code, "later"));
        assertThat(store.create("a", new byte[1])).isEqualTo(CreateResult.UNKNOWN);
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void createWithoutCredentialsIsDeniedNotUnknown() {
        AwsCredentialsProvider none =
                () -> {
                    throw SdkClientException.create("no role");
                };
        try (var lacking = open(S3Encryption.BUCKET_DEFAULT, none)) {
            assertThatThrownBy(() -> lacking.create("a", new byte[1]))
                    .hasMessageContaining("no role")
                    .hasCauseInstanceOf(StorageDeniedException.class);
        }
    }

    @Test
    void closedStoreIsUnavailable() {
        store.close();
        assertThatThrownBy(() -> store.read("a")).isInstanceOf(TerraneException.Unavailable.class);
    }

    private void writeInEveryWay(ObjectStore to) throws Exception {
        assertThat(to.create("created", new byte[1])).isEqualTo(CreateResult.CREATED);
        for (int sizeBytes : List.of(PART_BYTES, 2 * PART_BYTES + 1)) {
            var name = "file-" + sizeBytes;
            byte[] content = upload(to, name, sizeBytes);
            assertThat(to.copy(name, name + "-copy")).isTrue();
            assertThat(to.read(name)).contains(content);
            assertThat(to.read(name + "-copy")).contains(content);
        }
        assertThat(server.requests())
                .filteredOn(sent -> sent.query().containsKey("partNumber"))
                .hasSize(6);
    }

    private byte[] upload(ObjectStore to, String name, int sizeBytes) throws Exception {
        byte[] content = new byte[sizeBytes];
        new SplittableRandom(sizeBytes).nextBytes(content);
        to.upload(name, Files.write(folder.resolve(name), content));
        return content;
    }

    private ObjectStore open(S3Encryption encryption) {
        return open(encryption, () -> AwsBasicCredentials.create("key", "secret"));
    }

    private ObjectStore open(S3Encryption encryption, AwsCredentialsProvider credentials) {
        var config =
                new StorageConfig.S3(
                        Optional.of(server.endpoint()),
                        "us-east-1",
                        S3Server.BUCKET,
                        "",
                        true,
                        new StorageConfig.Credentials.KeyPair("key", "secret"),
                        Duration.ofSeconds(60),
                        encryption);
        return new S3ObjectStore(config, credentials, PART_BYTES, PART_BYTES);
    }
}
