package terrane.e2e.cluster;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import terrane.e2e.load.LoadTables;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;

/// Gives the tests that kill processes under load the same cluster, which has the usual settings
/// and none of the [LoadTables]. A test that fails may leave it broken, so the next one gets
/// another.
public final class FaultCluster implements ParameterResolver, AfterEachCallback {
    private static final AtomicInteger STARTS = new AtomicInteger();

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        var cluster =
                store(context)
                        .computeIfAbsent(
                                TestCluster.class,
                                _ -> SharedCluster.start("faults-" + STARTS.incrementAndGet()),
                                TestCluster.class);
        try {
            for (var table : LoadTables.MERGE_MODES.keySet()) {
                cluster.sql("DROP TABLE IF EXISTS " + table + " NOW");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return cluster;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            stop(context);
        }
    }

    /// Does nothing unless the cluster runs.
    static void stop(ExtensionContext context) {
        var cluster = store(context).remove(TestCluster.class, TestCluster.class);
        if (cluster != null) {
            try {
                cluster.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getRoot().getStore(Namespace.create(FaultCluster.class));
    }
}
