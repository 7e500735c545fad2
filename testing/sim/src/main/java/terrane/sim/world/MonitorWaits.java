package terrane.sim.world;

import org.jspecify.annotations.Nullable;

import terrane.core.time.Clock;
import terrane.core.time.SystemClock;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;

/// Handles threads of a world that wait for a monitor which another thread holds. The JVM wakes
/// them from a thread of its own, at a time that no seed decides. So the world waits for that and
/// does nothing meanwhile.
///
/// Needs `--add-opens java.base/java.lang=ALL-UNNAMED`, as [VirtualThreads] does.
final class MonitorWaits {
    /// In real time. A thread outside of the world releases a monitor soon. A thread of the world
    /// that holds one while it waits would never release it. In a build, the simulation gets only
    /// the processor time that other tests leave.
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(3);

    private static final Field STATE = state();
    private static final Set<Integer> AT_MONITOR =
            Set.of(constant("BLOCKING"), constant("BLOCKED"), constant("UNBLOCKED"));

    private final Clock realTime = new SystemClock();
    private final LinkedBlockingQueue<Runnable> woken = new LinkedBlockingQueue<>();

    /// The field in which a step keeps its thread.
    private @Nullable Field captured;

    /// Is called by the JVM, from any thread, when this step can run again.
    void woken(Runnable step) {
        woken.add(step);
    }

    /// Returns whether the thread of this step stopped because of a monitor.
    boolean isAtMonitor(Runnable step) {
        try {
            return AT_MONITOR.contains(STATE.getInt(thread(step)));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /// @return false if the monitor is not released in time
    boolean awaitWoken(Runnable step) {
        try {
            var next = realTime.poll(woken, WAIT_TIMEOUT);
            if (next != null && !next.equals(step)) {
                throw new IllegalStateException("another thread was woken than the one that runs");
            }
            return next != null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    String stack(Runnable step) {
        return Arrays.toString(thread(step).getStackTrace());
    }

    /// A step is the method reference that a virtual thread made to its own method.
    Thread thread(Runnable step) {
        var field = captured;
        if (field == null) {
            field =
                    Arrays.stream(step.getClass().getDeclaredFields())
                            .filter(each -> Thread.class.isAssignableFrom(each.getType()))
                            .findFirst()
                            .orElseThrow();
            field.setAccessible(true);
            captured = field;
        }
        try {
            return (Thread) field.get(step);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("this JDK runs virtual threads in another way", e);
        }
    }

    private static Field state() {
        try {
            var field = Class.forName("java.lang.VirtualThread").getDeclaredField("state");
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JDK keeps states of threads elsewhere", e);
        }
    }

    private static int constant(String name) {
        try {
            var field = Class.forName("java.lang.VirtualThread").getDeclaredField(name);
            field.setAccessible(true);
            return field.getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JDK has other states of threads", e);
        }
    }
}
