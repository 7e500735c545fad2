package terrane.metasrv.migration;

import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.migration.MigrationOutcome;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.wire.Reply;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

/// Sends a datanode an instruction that may take long, and stops waiting as soon as the migration
/// no longer needs the reply. It sends the instruction again if the connection is lost, because
/// every instruction is idempotent.
public final class InstructionSender {
    /// How soon a cancellation or a lost node is noticed.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final Mailbox mailbox;
    private final Clock clock;
    private final Duration checkInterval;

    public InstructionSender(Mailbox mailbox, Clock clock) {
        this(mailbox, clock, CHECK_INTERVAL);
    }

    private InstructionSender(Mailbox mailbox, Clock clock, Duration checkInterval) {
        this.checkInterval = checkInterval;
        this.mailbox = mailbox;
        this.clock = clock;
    }

    /// A sender for instructions of which hundreds may wait at once.
    InstructionSender checkingEvery(Duration interval) {
        return new InstructionSender(mailbox, clock, interval);
    }

    /// Says whether to stop waiting for the reply.
    interface AbortCondition {
        /// @return the outcome of the step if waiting is pointless, else empty
        Optional<MigrationOutcome> check() throws InterruptedException;
    }

    sealed interface Result<R extends Reply> {
        record Replied<R extends Reply>(R reply) implements Result<R> {}

        /// The abort condition was met.
        record Aborted<R extends Reply>(MigrationOutcome outcome) implements Result<R> {}

        /// The datanode refused the instruction, or did not reply in time.
        record Failed<R extends Reply>(String reason) implements Result<R> {}
    }

    <R extends Reply> Result<R> send(
            Node node, Instruction<R> instruction, Duration timeout, AbortCondition abort)
            throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        while (true) {
            var aborted = abort.check();
            if (aborted.isPresent()) {
                return new Result.Aborted<>(aborted.get());
            }
            try {
                return sendOnce(node, instruction, clock.until(deadline), abort);
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                if (clock.passed(deadline)) {
                    return new Result.Failed<>(e.text());
                }
                clock.sleep(RETRY_DELAY);
            } catch (TerraneException e) {
                return new Result.Failed<>(e.text());
            }
        }
    }

    private <R extends Reply> Result<R> sendOnce(
            Node node, Instruction<R> instruction, Duration timeout, AbortCondition abort)
            throws InterruptedException {
        var task = new FutureTask<R>(() -> mailbox.send(node, instruction, timeout));
        var thread = Threads.virtual("instruction", task);
        try {
            return await(task, abort);
        } catch (ExecutionException e) {
            throw failure(e);
        } finally {
            thread.interrupt();
        }
    }

    private <R extends Reply> Result<R> await(FutureTask<R> task, AbortCondition abort)
            throws InterruptedException, ExecutionException {
        while (true) {
            try {
                return new Result.Replied<>(clock.get(task, checkInterval));
            } catch (TimeoutException e) {
                var aborted = abort.check();
                if (aborted.isPresent()) {
                    return new Result.Aborted<>(aborted.get());
                }
            }
        }
    }

    private static RuntimeException failure(ExecutionException e) throws InterruptedException {
        return switch (e.getCause()) {
            case TerraneException known -> known;
            case InterruptedException interrupted -> throw interrupted;
            case RuntimeException other -> other;
            case Error error -> throw error;
            case null, default -> new IllegalStateException("instruction failed", e);
        };
    }
}
