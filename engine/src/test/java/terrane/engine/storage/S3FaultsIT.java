package terrane.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.engine.storage.ObjectStore.CreateResult;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// When the connection to S3 fails, the store reports what it knows, and reports it in time.
class S3FaultsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /// A machine under load may be slow; a call that hangs never ends.
    private static final Duration CALL_TIMEOUT = TIMEOUT.multipliedBy(5);

    @TempDir static Path served;
    private static S3Server server;
    @TempDir Path folder;
    private final SystemClock clock = new SystemClock();
    private FaultyProxy proxy;
    private ObjectStore store;
    private String prefix = "";

    @BeforeAll
    static void serve() throws Exception {
        server = new S3Server(served);
    }

    @AfterAll
    static void end() throws Exception {
        server.stop();
    }

    @BeforeEach
    void connect() throws IOException {
        proxy = new FaultyProxy(server.endpoint());
        prefix = "t-%016x/".formatted(Randomness.system().nextLong());
        store = S3ObjectStore.open(S3Server.config(proxy.endpoint(), prefix, TIMEOUT));
    }

    @AfterEach
    void disconnect() throws IOException {
        store.close();
        proxy.close();
    }

    @Test
    void createWhoseReplyIsLostIsUnknownAndTakesPlaceOnce() throws InterruptedException {
        proxy.setMode(FaultyProxy.Mode.LOSE_REPLIES);
        assertThat(store.create("a", new byte[] {1})).isEqualTo(CreateResult.UNKNOWN);
        assertThat(proxy.faults()).as("attempts of the SDK").isEqualTo(1);
        proxy.setMode(FaultyProxy.Mode.FORWARD);
        assertThat(store.create("a", new byte[] {2})).isEqualTo(CreateResult.REFUSED);
        assertThat(store.read("a")).contains(new byte[] {1});
    }

    @Test
    void createAtAStoreThatHangsIsUnknownInTime() throws InterruptedException {
        proxy.setMode(FaultyProxy.Mode.HANG);
        long start = clock.nanos();
        assertThat(store.create("a", new byte[] {1})).isEqualTo(CreateResult.UNKNOWN);
        assertThat(Duration.ofNanos(clock.nanos() - start)).isLessThan(CALL_TIMEOUT);
        proxy.setMode(FaultyProxy.Mode.FORWARD);
        assertThat(store.create("a", new byte[] {1})).isNotEqualTo(CreateResult.UNKNOWN);
        assertThat(store.read("a")).contains(new byte[] {1});
    }

    @Test
    void otherCallsAtAStoreThatHangsAreUnavailableInTime() {
        proxy.setMode(FaultyProxy.Mode.HANG);
        long start = clock.nanos();
        assertThatThrownBy(() -> store.read("a"))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("cannot read");
        assertThatThrownBy(() -> store.list(""))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("cannot list");
        assertThatThrownBy(() -> store.delete("a"))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("cannot delete");
        assertThat(Duration.ofNanos(clock.nanos() - start))
                .isLessThan(CALL_TIMEOUT.multipliedBy(3));
    }

    /// More callers than connections, so that timeouts strike while they wait and while they send.
    @Test
    void overloadedStoreIsUnavailableAndRecovers() throws Exception {
        var config = S3Server.config(proxy.endpoint(), prefix, Duration.ofMillis(300));
        try (var impatient = S3ObjectStore.open(config)) {
            Overload.check(impatient, proxy);
        }
    }

    @Test
    void createAtAStoreThatCannotBeReachedIsUnknown() throws InterruptedException {
        proxy.setMode(FaultyProxy.Mode.REFUSE);
        assertThat(store.create("a", new byte[1])).isEqualTo(CreateResult.UNKNOWN);
    }

    @Test
    void readsAreRepeatedAfterLostConnections() throws InterruptedException {
        store.create("a", new byte[] {1});
        proxy.setMode(FaultyProxy.Mode.LOSE_REPLIES, 2);
        assertThat(store.read("a")).contains(new byte[] {1});
        assertThat(proxy.faults()).isEqualTo(2);
    }

    @Test
    void rangeThatIsCutOffIsRepeatedAndNeverReturnedShort() throws Exception {
        byte[] content = upload("d");
        proxy.setMode(FaultyProxy.Mode.CUT_REPLIES, 1);
        assertThat(store.read("d", 0, content.length)).contains(content);
        assertThat(proxy.faults()).isEqualTo(1);

        proxy.setMode(FaultyProxy.Mode.CUT_REPLIES);
        assertThatThrownBy(() -> store.read("d", 0, content.length))
                .isInstanceOf(TerraneException.Unavailable.class);
    }

    @Test
    void downloadThatIsCutOffIsRepeated() throws Exception {
        byte[] content = upload("d");
        proxy.setMode(FaultyProxy.Mode.CUT_REPLIES, 1);
        var file = folder.resolve("copy");
        assertThat(store.download("d", file)).isTrue();
        assertThat(proxy.faults()).isEqualTo(1);
        assertThat(file).hasBinaryContent(content);
    }

    @Test
    void downloadThatIsCutOffAgainAndAgainLeavesNoFile() throws Exception {
        upload("d");
        proxy.setMode(FaultyProxy.Mode.CUT_REPLIES);
        var file = folder.resolve("copy");
        assertThatThrownBy(() -> store.download("d", file))
                .isInstanceOf(TerraneException.Unavailable.class);
        assertThat(file).doesNotExist();
        assertThat(DurableFiles.partFile(file)).doesNotExist();
    }

    @Test
    void uploadIsRepeatedAfterALostReply() throws Exception {
        proxy.setMode(FaultyProxy.Mode.LOSE_REPLIES, 1);
        byte[] content = upload("d");
        assertThat(proxy.faults()).isEqualTo(1);
        assertThat(store.read("d")).contains(content);
    }

    /// Whichever reply is lost: to the begin of the upload, to one of its parts, or to its end.
    @Test
    void uploadInPartsSucceedsAfterALostReply() throws Exception {
        int lost = 0;
        while (true) {
            proxy.loseReplies(lost, 1);
            byte[] content = uploadInParts("d" + lost);
            boolean hasLost = proxy.faults() == 1;
            proxy.setMode(FaultyProxy.Mode.FORWARD);
            assertThat(store.read("d" + lost)).contains(content);
            if (!hasLost) {
                break;
            }
            lost++;
        }
        assertThat(lost).as("replies").isGreaterThanOrEqualTo(4);
    }

    @Test
    void uploadThatFailsLeavesNoParts() {
        // Four attempts for the first part; the request that aborts the upload survives the others.
        proxy.loseReplies(2, 6);
        assertThatThrownBy(() -> uploadInParts("d"))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("cannot upload");
        try (var client = server.client()) {
            var left = client.listMultipartUploads(r -> r.bucket(S3Server.BUCKET).prefix(prefix));
            assertThat(left.uploads()).isEmpty();
        }
    }

    /// Uploads a file in two parts. The first one has the least size that S3 accepts.
    private byte[] uploadInParts(String name) throws Exception {
        var config = S3Server.config(proxy.endpoint(), prefix, TIMEOUT);
        try (var inParts = new S3ObjectStore(config, 5 << 20)) {
            return upload(inParts, name, 6 << 20);
        }
    }

    private byte[] upload(String name) throws Exception {
        return upload(store, name, 1 << 20);
    }

    private byte[] upload(ObjectStore to, String name, int sizeBytes) throws Exception {
        byte[] content = new byte[sizeBytes];
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) ((i * 31) >> 7);
        }
        to.upload(name, Files.write(folder.resolve("source"), content));
        return content;
    }
}
