package terrane.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.engine.storage.FaultyProxy.Mode;
import terrane.engine.storage.ObjectStore.CreateResult;
import terrane.engine.storage.StorageConfig.AzureCredential;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/// Runs the contract against Azurite, and the faults that are in [S3FaultsIT] for S3.
class AzureBlobStoreIT extends ObjectStoreContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// Small, so that the contract's file has several blocks, and its listing several pages.
    private static final AzureBlobStore.Sizes SIZES = new AzureBlobStore.Sizes(1 << 20, 400);

    @TempDir static Path served;
    private static Azurite server;
    private final String root = "t-%016x/".formatted(Randomness.system().nextLong());

    @BeforeAll
    static void serve() throws Exception {
        server = new Azurite(served);
    }

    @AfterAll
    static void end() throws InterruptedException {
        server.stop();
    }

    @Override
    protected ObjectStore open() {
        return open(server.endpoint(), Azurite.KEY, TIMEOUT);
    }

    private ObjectStore open(URI endpoint, AzureCredential credential, Duration timeout) {
        return new AzureBlobStore(
                Azurite.config(endpoint, Azurite.CONTAINER, root, credential, timeout), SIZES);
    }

    @Override
    protected int rounds() {
        return 15;
    }

    @Test
    void tokenWithThePermissionsOfTheManualIsEnough() throws Exception {
        try (var store = open(server.endpoint(), server.token("rcwdl"), TIMEOUT)) {
            StorageCheck.checkFitness(store, Randomness.system());
            byte[] content = upload(store, "a", 3 << 19);
            assertThat(store.copy("a", "b")).isTrue();
            store.delete("a");
            assertThat(store.read("b")).contains(content);
            assertThat(store.list("")).hasSize(2);
        }
    }

    @Test
    void filesOfUsersHaveAnyNames() throws Exception {
        var config =
                Azurite.config(server.endpoint(), Azurite.CONTAINER, root, Azurite.KEY, TIMEOUT);
        var name = "städte a/50% a+b #2?.csv";
        try (var store = ObjectStore.openUserFiles(config)) {
            store.upload(name, Files.writeString(served.resolve("content"), "rows"));
            assertThat(store.list("städte a/"))
                    .map(ObjectStore.ObjectInfo::name)
                    .containsExactly(name);
            assertThat(store.download(name, served.resolve("back"))).isTrue();
            assertThat(served.resolve("back")).hasContent("rows");
        }
    }

    @Test
    void tokenThatMayOnlyReadIsDeniedAndNotQuoted() throws InterruptedException {
        try (var store = open(server.endpoint(), server.token("rl"), TIMEOUT)) {
            StorageCheck.checkAccess(store);
            assertThatThrownBy(() -> store.create("a", new byte[1]))
                    .hasCauseInstanceOf(StorageDeniedException.class)
                    .hasMessageContaining("AuthorizationPermissionMismatch")
                    .hasMessageNotContaining("sig=");
        }
    }

    @Test
    void wrongKeyAndWrongContainerAreDeniedAndNeverLookEmpty() throws Exception {
        var wrongKey = new AzureCredential.AccountKey("Z3Vlc3M=");
        for (var config :
                List.of(
                        Azurite.config(server.endpoint(), Azurite.CONTAINER, "", wrongKey, TIMEOUT),
                        Azurite.config(
                                server.endpoint(),
                                "no-such-container",
                                "",
                                Azurite.KEY,
                                TIMEOUT))) {
            try (var store = ObjectStore.open(config)) {
                List<ThrowingCallable> calls =
                        List.of(
                                () -> store.create("a", new byte[1]),
                                () -> upload(store, "a", 1),
                                () -> store.read("a"),
                                () -> store.download("a", folder.resolve("copy")),
                                () -> store.copy("a", "b"),
                                () -> store.delete("a"),
                                () -> store.list(""));
                assertThat(calls)
                        .allSatisfy(call ->
                                assertThatThrownBy(call)
                                        .isInstanceOf(TerraneException.Unavailable.class)
                                        .hasCauseInstanceOf(StorageDeniedException.class)
                                        .hasMessageContaining("container=" + config.container()));
            }
        }
    }

    @Test
    void createWhoseReplyIsLostIsUnknownAndTakesPlaceOnce() throws Exception {
        try (var proxy = new FaultyProxy(server.endpoint());
                var store = open(proxy.endpoint(), Azurite.KEY, TIMEOUT)) {
            proxy.setMode(Mode.LOSE_REPLIES);
            assertThat(store.create("a", new byte[] {1})).isEqualTo(CreateResult.UNKNOWN);
            assertThat(proxy.faults()).as("attempts of the SDK").isEqualTo(1);
            proxy.setMode(Mode.FORWARD);
            assertThat(store.create("a", new byte[] {2})).isEqualTo(CreateResult.REFUSED);
            assertThat(store.read("a")).contains(new byte[] {1});
        }
    }

    /// Whichever reply is lost: to a block, to the list of blocks, or to a step of the copy.
    @Test
    void uploadAndCopySucceedAfterALostReply() throws Exception {
        try (var proxy = new FaultyProxy(server.endpoint());
                var store = open(proxy.endpoint(), Azurite.KEY, TIMEOUT)) {
            for (int passed = 0; passed < 6; passed++) {
                proxy.loseReplies(passed, 1);
                byte[] content = upload(store, "a" + passed, 3 << 19);
                assertThat(store.copy("a" + passed, "b" + passed)).isTrue();
                assertThat(proxy.faults()).isEqualTo(1);
                assertThat(store.read("b" + passed)).contains(content);
            }
        }
    }

    @Test
    void downloadThatIsCutOffIsResumedOrLeavesNoFile() throws Exception {
        try (var proxy = new FaultyProxy(server.endpoint());
                var store = open(proxy.endpoint(), Azurite.KEY, TIMEOUT)) {
            byte[] content = upload(store, "a", 2 << 20);
            var file = folder.resolve("copy");
            proxy.setMode(Mode.CUT_REPLIES, 1);
            assertThat(store.download("a", file)).isTrue();
            assertThat(proxy.faults()).isEqualTo(1);
            assertThat(file).hasBinaryContent(content);
            Files.delete(file);
            proxy.setMode(Mode.CUT_REPLIES);
            assertThatThrownBy(() -> store.download("a", file))
                    .isInstanceOf(TerraneException.Unavailable.class);
            assertThat(file).doesNotExist();
            assertThat(DurableFiles.partFile(file)).doesNotExist();
        }
    }

    @Test
    void overloadedStoreIsUnavailableAndRecovers() throws Exception {
        try (var proxy = new FaultyProxy(server.endpoint());
                var store = open(proxy.endpoint(), Azurite.KEY, Duration.ofMillis(300))) {
            Overload.check(store, proxy);
        }
    }

    private byte[] upload(ObjectStore to, String name, int sizeBytes) throws Exception {
        byte[] content = new byte[sizeBytes];
        new SplittableRandom(name.hashCode()).nextBytes(content);
        to.upload(name, Files.write(folder.resolve("source"), content));
        return content;
    }
}
