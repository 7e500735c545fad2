package terrane.e2e.cluster;

import terrane.cli.Terrane;
import terrane.engine.wal.broker.BrokerSettings;
import terrane.engine.wal.broker.EmbeddedBroker;

import java.nio.file.Path;
import java.util.Arrays;

/// The program from which [JvmCommand] makes its AOT cache. `terrane up` alone would leave out the
/// classes of the broker, which it runs in another process.
public final class CacheTraining {
    private CacheTraining() {}

    /// @param arguments the folder and two ports of a broker, and then those of `terrane`
    public static void main(String[] arguments) {
        EmbeddedBroker.start(
                        new BrokerSettings(
                                Path.of(arguments[0]),
                                "127.0.0.1",
                                Integer.parseInt(arguments[1]),
                                Integer.parseInt(arguments[2])))
                .close();
        Terrane.main(Arrays.copyOfRange(arguments, 3, arguments.length));
    }
}
