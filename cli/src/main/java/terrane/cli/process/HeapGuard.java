package terrane.cli.process;

import terrane.core.memory.HeapBorrower;
import terrane.core.memory.HeapPressure;
import terrane.core.memory.ReadGate;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/// Ends reads before they exhaust the heap. Each use of memory has a limit, but together these are
/// more than a heap, and some count their bytes only roughly. While the heap has much room, it
/// lends some to a cache.
public final class HeapGuard implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HeapGuard.class.getName());

    /// For ended reads to give their memory back. Until then no more reads are admitted.
    private static final Duration ENDING_TIMEOUT = Duration.ofMillis(500);

    /// After a loan had to be taken back. Each one leaves its size as garbage among the old
    /// objects.
    private static final Duration LOAN_DELAY = Duration.ofMinutes(1);

    private final JavaHeap heap;
    private final HeapBorrower borrower;
    private final LongSupplier clearCaches;
    private final Clock clock;
    private final List<ReadGate> gates = new CopyOnWriteArrayList<>();

    /// Busy virtual threads must not hold it up.
    private final Thread thread = Threads.platform("heap-guard", this::run);

    /// See [HeapPressure#alarmBytes].
    private long liveBytes;

    private long changedNanos;
    private long nextLoanNanos;

    /// @param clearCaches returns about how many bytes it has freed
    public HeapGuard(JavaHeap heap, HeapBorrower borrower, LongSupplier clearCaches, Clock clock) {
        this.heap = heap;
        this.borrower = borrower;
        this.clearCaches = clearCaches;
        this.clock = clock;
        this.changedNanos = clock.nanos();
        this.nextLoanNanos = changedNanos;
    }

    /// Watches until it is closed.
    public void start() {
        thread.start();
    }

    public void add(ReadGate reads) {
        gates.add(reads);
    }

    private void run() {
        try {
            while (true) {
                clock.sleep(check());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return the time until the next check
    Duration check() {
        var counts = gates.stream().map(ReadGate::counts).toList();
        int running = counts.stream().mapToInt(ReadGate.Counts::running).sum();
        var pressure = new HeapPressure(heap.maxBytes(), running);
        long used = heap.oldBytes();
        liveBytes = Math.min(liveBytes, used);
        lend(pressure, used);
        var interval = pressure.checkInterval(used);
        if (used > pressure.alarmBytes(liveBytes) && running > 0) {
            makeRoom(pressure);
        } else if (counts.stream().anyMatch(ReadGate.Counts::isLimited)) {
            boolean isEnding = counts.stream().anyMatch(each -> each.ending() > 0);
            var widening = pressure.wideningInterval(used);
            if (hasWaited(widening) && (!isEnding || hasWaited(ENDING_TIMEOUT))) {
                gates.forEach(ReadGate::widen);
                changedNanos = clock.nanos();
            }
            return Collections.min(List.of(interval, widening));
        }
        return interval;
    }

    private void lend(HeapPressure pressure, long usedBytes) {
        long borrowed = borrower.borrowedBytes();
        long loan = clock.passed(nextLoanNanos) ? pressure.loanBytes(usedBytes, borrowed) : 0;
        if (loan < borrowed) {
            nextLoanNanos = clock.nanos() + LOAN_DELAY.toNanos();
        }
        borrower.limitLoan(loan);
    }

    private boolean hasWaited(Duration time) {
        return clock.passed(changedNanos + time.toNanos());
    }

    private void makeRoom(HeapPressure pressure) {
        heap.collect();
        liveBytes = heap.oldBytes();
        if (!pressure.isTight(liveBytes)) {
            return;
        }
        long cached = clearCaches.getAsLong();
        int ended = 0;
        for (var gate : gates) {
            int reads = gate.counts().running();
            int kept = pressure.keptReads(liveBytes, cached, reads);
            ended += kept < reads ? gate.shed(kept) : 0;
        }
        if (ended > 0) {
            changedNanos = clock.nanos();
        }
        LOG.log(
                System.Logger.Level.WARNING,
                ("the heap is nearly full; run fewer large queries at a time, or give the process"
                                + " more heap: live_bytes=%d heap_bytes=%d cleared_cache_bytes=%d"
                                + " ended_reads=%d")
                        .formatted(liveBytes, heap.maxBytes(), cached, ended));
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
