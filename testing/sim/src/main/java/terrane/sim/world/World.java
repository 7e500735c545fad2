package terrane.sim.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A simulated world: its time, its events, and its threads that can run.
///
/// A step is either an event that is due or one run of one virtual thread up to its next wait. The
/// seed picks one of the threads that can run. Only the thread in [#run] may touch the world
/// meanwhile.
public final class World {
    /// The most time that one run of a thread takes. Time must also pass while all threads are
    /// busy.
    private static final long STEP_NANOS_MAX = 3_000;

    /// More steps in one call of [#run] mean that the world hangs in a loop: most have about
    /// 500,000.
    private static final long STEPS_MAX = 30_000_000;

    private final SimRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<Ready> ready = new ArrayList<>();
    private final Trace trace = new Trace();
    private final List<String> failures = new ArrayList<>();
    private final MonitorWaits monitorWaits = new MonitorWaits();
    private Thread carrier = Thread.currentThread();
    private long nowNanos = 1_000_000_000L;
    private long sequence;
    private long steps;

    public World(long seed) {
        this.random = new SimRandom(seed);
    }

    /// An action at a time.
    private record Event(long atNanos, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    /// A thread that can run.
    private record Ready(SimProcess process, Runnable step) {}

    public SimRandom random() {
        return random;
    }

    public Trace trace() {
        return trace;
    }

    /// Returns the world's own time, which no process sees.
    public long nowNanos() {
        return nowNanos;
    }

    public long steps() {
        return steps;
    }

    /// Reports a broken invariant.
    public void fail(String what) {
        if (failures.size() < 20) {
            failures.add("t=%.6fs %s".formatted(nowNanos / 1e9, what));
        }
    }

    public List<String> failures() {
        return List.copyOf(failures);
    }

    /// Runs `action` after that time, outside of all processes.
    public void after(long nanos, Runnable action) {
        events.add(new Event(nowNanos + Math.max(0, nanos), sequence++, action));
    }

    public void after(Duration duration, Runnable action) {
        after(duration.toNanos(), action);
    }

    void ready(SimProcess process, Runnable step) {
        var by = Thread.currentThread();
        if (by.isVirtual() || by == carrier) {
            ready.add(new Ready(process, step));
        } else {
            monitorWaits.woken(step);
        }
    }

    /// Runs a thread up to its next wait. If it meets a monitor that a thread outside of the world
    /// holds (a cleaner or a compiler of the JVM), it continues in the same step as soon as it has
    /// the monitor. No code of the world may be able to tell when that is.
    private void run(Ready thread) {
        thread.process.run(thread.step);
        while (monitorWaits.isAtMonitor(thread.step)) {
            if (!ready.remove(thread) && !monitorWaits.awaitWoken(thread.step)) {
                fail(
                        "a thread waits for a monitor that another one holds while it waits: "
                                + monitorWaits.stack(thread.step));
                return;
            }
            thread.process.run(thread.step);
        }
    }

    /// Runs until the condition holds, or that much time has passed.
    ///
    /// @return whether the condition holds
    public boolean run(BooleanSupplier until, Duration atMost) {
        carrier = Thread.currentThread();
        long deadline = nowNanos + atMost.toNanos();
        long stepsBefore = steps;
        while (!until.getAsBoolean()) {
            if (nowNanos >= deadline || !failures.isEmpty()) {
                return false;
            }
            if (!step(deadline)) {
                nowNanos = deadline;
            }
            if (++steps > stepsBefore + STEPS_MAX) {
                fail("the world hangs: steps=" + steps);
            }
        }
        return true;
    }

    /// Runs the world for that long.
    public void run(Duration time) {
        boolean never = run(() -> false, time);
        if (never) {
            throw new IllegalStateException("false came true");
        }
    }

    /// @return false if nothing is left to happen before `deadline`
    private boolean step(long deadline) {
        var next = events.peek();
        if (next != null && next.atNanos <= nowNanos) {
            events.remove();
            trace.add(next.number, nowNanos);
            next.action.run();
            return true;
        }
        if (!ready.isEmpty()) {
            int picked = random.below(ready.size());
            var step = ready.get(picked);
            ready.set(picked, ready.getLast());
            ready.removeLast();
            trace.add(step.process.number(), nowNanos);
            nowNanos += 1 + random.below((int) STEP_NANOS_MAX);
            int woken = ready.size();
            run(step);
            orderInterrupted(woken);
            return true;
        }
        if (next == null || next.atNanos > deadline) {
            return false;
        }
        nowNanos = next.atNanos;
        return true;
    }

    /// An executor interrupts its threads in the order of a hash of their ids, which depend on what
    /// the JVM has run before. This puts them in the order in which they were made.
    ///
    /// @param from the place of the first thread that the last step has woken
    private void orderInterrupted(int from) {
        if (ready.size() - from < 2) {
            return;
        }
        int[] places =
                IntStream.range(from, ready.size())
                        .filter(place -> thread(ready.get(place)).isInterrupted())
                        .toArray();
        var ordered =
                Arrays.stream(places)
                        .mapToObj(ready::get)
                        .sorted(Comparator.comparingLong(each -> thread(each).threadId()))
                        .toList();
        for (int i = 0; i < places.length; i++) {
            ready.set(places[i], ordered.get(i));
        }
    }

    private Thread thread(Ready waiting) {
        return monitorWaits.thread(waiting.step);
    }
}
