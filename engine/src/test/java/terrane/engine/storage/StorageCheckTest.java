package terrane.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.engine.storage.FaultyObjectStore.Fault;

import java.util.SplittableRandom;

/// Stores that are unfit are in [S3RulesIT].
class StorageCheckTest {
    private final Randomness randomness = new SplittableRandom(1)::nextLong;
    private final MemoryObjectStore store = new MemoryObjectStore();

    @Test
    void manyChecksLeaveOneObjectAndNeverChangeIt() throws InterruptedException {
        StorageCheck.checkFitness(store, randomness);
        byte[] first = store.read(StorageCheck.OBJECT).orElseThrow();
        for (int i = 0; i < 10; i++) {
            StorageCheck.checkFitness(store, randomness);
        }
        assertThat(store.list("")).hasSize(1);
        assertThat(store.read(StorageCheck.OBJECT)).contains(first);
    }

    @Test
    void faultsNeverMakeAFitStoreLookUnfit() throws InterruptedException {
        int passed = 0;
        for (int seed = 0; seed < 500; seed++) {
            try {
                var faulty = new FaultyObjectStore(new MemoryObjectStore(), seed, 40);
                StorageCheck.checkFitness(faulty, randomness);
                passed++;
            } catch (TerraneException e) {
                assertThat(e).as("seed %d", seed).isInstanceOf(TerraneException.Unavailable.class);
            }
        }
        assertThat(passed).isBetween(50, 450);
    }

    @Test
    void storeWithOnlyUnknownOutcomesDoesNotPass() {
        var faulty = new FaultyObjectStore(store, 1, 0);
        for (int i = 0; i < 100; i++) {
            faulty.failNext(Fault.LOST_REPLY);
        }
        assertThatThrownBy(() -> StorageCheck.checkFitness(faulty, randomness))
                .isInstanceOf(TerraneException.Unavailable.class);
    }

    @Test
    void checkOfAccessWritesNothingAndFailsWithTheStore() throws InterruptedException {
        StorageCheck.checkAccess(store);
        assertThat(store.list("")).isEmpty();
        assertThatThrownBy(() -> StorageCheck.checkAccess(new FaultyObjectStore(store, 1, 100)))
                .isInstanceOf(TerraneException.Unavailable.class);
    }
}
