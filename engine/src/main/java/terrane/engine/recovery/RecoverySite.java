package terrane.engine.recovery;

import terrane.core.ClusterId;
import terrane.core.Randomness;
import terrane.core.time.Clock;
import terrane.engine.storage.ObjectStore;
import terrane.engine.wal.Wal;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// What a recovery works on. The caller creates and closes all of it.
///
/// @param progress gets a line for operators now and then
public record RecoverySite(
        ObjectStore store,
        Wal wal,
        Topics topics,
        Clock clock,
        Randomness randomness,
        Consumer<String> progress) {

    public RecoverySite {
        wal = GenerationWal.of(wal);
    }

    /// Kafka's topics. Methods throw a [terrane.core.TerraneException] if Kafka does not reply.
    public interface Topics {
        /// @return empty only if Kafka says that there is no such topic
        Optional<String> id(String topic) throws InterruptedException;

        /// The names that the settings give to the first topics of a cluster.
        List<String> configured(ClusterId cluster);

        /// Creates those that do not exist, and checks all. Safe to repeat.
        void create(ClusterId cluster, List<String> topics) throws InterruptedException;
    }
}
