package terrane.metasrv.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.ClusterId;
import terrane.core.Secret;
import terrane.core.TableId;
import terrane.core.access.PasswordVerifier;
import terrane.core.access.UserChange;
import terrane.core.catalog.Change;
import terrane.core.recovery.CatalogCopy;
import terrane.core.recovery.CopyMode;
import terrane.core.recovery.Era;
import terrane.core.recovery.NumberedCopy;
import terrane.core.recovery.RecoveryRecords;
import terrane.core.recovery.WalReplacement;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;
import terrane.metasrv.raft.LoneCatalogStore;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;

class CatalogArchiverTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));

    private final Clock clock = new SystemClock();
    private final LoneCatalogStore store = new LoneCatalogStore(clock);
    private final ConcurrentSkipListMap<Long, NumberedCopy> copies = new ConcurrentSkipListMap<>();

    private final class MemoryRecords implements RecoveryRecords {
        @Override
        public void checkOwner(ClusterId cluster) {}

        @Override
        public List<Long> copyNumbers() {
            return List.copyOf(copies.keySet());
        }

        @Override
        public Optional<NumberedCopy> readCopy(long number) {
            return Optional.ofNullable(copies.get(number));
        }

        @Override
        public boolean createCopy(NumberedCopy copy) {
            return copies.putIfAbsent(copy.number(), copy) == null;
        }

        @Override
        public void deleteCopy(long number) {
            copies.remove(number);
        }

        @Override
        public List<WalReplacement> replacements() {
            return List.of();
        }
    }

    @BeforeEach
    void createCluster() {
        store.commit(new Change.Initialize(CLUSTER));
        addUser("admin");
    }

    private void addUser(String name) {
        var password = PasswordVerifier.of(new Secret("a long password"), new byte[16]);
        store.commit(
                new Change.AlterUsers(new UserChange.Create(name, Optional.of(password), false)));
    }

    private CatalogArchiver archiver(CopyMode mode) {
        return new CatalogArchiver(
                store, new RecoveryConfig(new MemoryRecords(), mode, () -> {}), clock);
    }

    private Thread start(CopyMode mode) {
        return Threads.virtual(
                "archiver",
                () -> {
                    try {
                        archiver(mode).run();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    private static void awaitThat(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    private void addCopies(int count) {
        for (long number = 1; number <= count; number++) {
            var copy = store.read(catalog -> CatalogCopy.of(catalog, CopyMode.ALL, Instant.EPOCH));
            copies.put(number, new NumberedCopy(number, false, copy));
        }
    }

    private int usersOfLatest() {
        return copies.lastEntry().getValue().copy().catalog().access().users().size();
    }

    @Test
    void onlyChangesOfTheOutlineAreCopiedAndOldCopiesAreDeleted() {
        addCopies(3);
        var thread = start(CopyMode.ALL);
        try {
            awaitThat(() -> copies.containsKey(4L));
            store.commit(new Change.AgeKeptTables(Duration.ofMinutes(1)));
            addUser("ann");
            awaitThat(() -> usersOfLatest() == 2 && copies.size() == 3);
        } finally {
            thread.interrupt();
        }
        assertThat(copies.keySet()).containsExactly(3L, 4L, 5L);
    }

    @Test
    void leavingOutUsersDeletesTheCopiesThatHaveThem() {
        addCopies(3);
        var thread = start(CopyMode.WITHOUT_USERS);
        try {
            awaitThat(() -> copyNumbers().equals(List.of(4L)));
        } finally {
            thread.interrupt();
        }
        assertThat(usersOfLatest()).isZero();
        assertThat(store.<Integer>read(catalog -> catalog.access().users().size())).isOne();
    }

    private List<Long> copyNumbers() {
        return List.copyOf(copies.keySet());
    }

    @Test
    void turningCopiesOffLeavesOnlyTheEra() throws InterruptedException {
        archiver(CopyMode.OFF).run();
        assertThat(copies).isEmpty();

        addCopies(2);
        archiver(CopyMode.OFF).run();
        archiver(CopyMode.OFF).run();

        assertThat(copyNumbers()).containsExactly(3L);
        assertThat(copies.lastEntry().getValue().copy().content()).isEmpty();
    }

    @Test
    void aMetasrvFromBeforeARecoveryEndsAndWritesNothing() {
        var later =
                new CatalogCopy(
                        CLUSTER,
                        new Era(1).firstVersion(),
                        TableId.FIRST,
                        Instant.EPOCH,
                        CopyMode.OFF,
                        new byte[0]);
        copies.put(5L, new NumberedCopy(5, true, later));

        for (var mode : CopyMode.values()) {
            assertThatThrownBy(archiver(mode)::run)
                    .isInstanceOf(CatalogArchiver.Superseded.class)
                    .hasMessageContaining("TRN-083");
        }
        assertThat(copyNumbers()).containsExactly(5L);
    }
}
