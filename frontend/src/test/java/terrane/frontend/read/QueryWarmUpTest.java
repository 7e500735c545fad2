package terrane.frontend.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.SelectExecutor;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;

class QueryWarmUpTest {
    @Test
    void theWarmUpSucceedsAndReleasesItsMemory(@TempDir Path folder) throws InterruptedException {
        var clock = new SystemClock();
        var limits = new DuckDatabase.Limits(folder, 64L << 20, 1);
        try (var database = DuckDatabase.open(limits, clock)) {
            QueryWarmUp.perform(database, clock);

            assertThat(new SelectExecutor(database).allocator().getAllocatedMemory()).isZero();
        }
    }

    @Test
    void aBusyMachineDoesNotKeepTheFrontendFromStarting(@TempDir Path folder) {
        var clock = busyMachine();
        try (var database =
                DuckDatabase.open(new DuckDatabase.Limits(folder, 64L << 20, 1), clock)) {
            assertThatNoException().isThrownBy(() -> QueryWarmUp.perform(database, clock));
        }
    }

    /// Each wait for another thread lasts too long.
    private static Clock busyMachine() {
        var clock = new SystemClock();
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().equals("get")) {
                        throw new TimeoutException();
                    }
                    return method.invoke(clock, arguments);
                };
        return (Clock)
                Proxy.newProxyInstance(
                        Clock.class.getClassLoader(), new Class<?>[] {Clock.class}, handler);
    }
}
