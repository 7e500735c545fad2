package terrane.engine.share;

import java.util.Optional;

/// Gives out the shares of a [SeriesDivision], each once. If they are
/// [scattered][SeriesDivision#isScattered], a thread takes as many at a time as it can hold, judged
/// by those that are done. Safe for many threads.
public final class ShareTurns {
    /// A turn has at most so many times the shares that are done: later ones may have more rows.
    private static final int GROWTH_MAX = 4;

    private final int count;
    private final long turnBytes;
    private final int threadCount;
    private int next;
    private long doneCount;
    private long doneBytes;

    /// @param to the number behind its last share
    public record Turn(int from, int to) {}

    /// @param turnBytes about what several shares may take together; 0 for one at a time
    public ShareTurns(int count, long turnBytes, int threadCount) {
        this.count = count;
        this.turnBytes = turnBytes;
        this.threadCount = threadCount;
    }

    /// @return empty if none is left
    public synchronized Optional<Turn> next() {
        if (next == count) {
            return Optional.empty();
        }
        long fitting = Math.min(turnBytes * doneCount / (1 + doneBytes), GROWTH_MAX * doneCount);
        int from = next;
        next += Math.clamp(fitting, 1, Math.ceilDiv(count - next, threadCount));
        return Optional.of(new Turn(from, next));
    }

    /// @param bytes what the rows that passed the filters have taken
    public synchronized void end(Turn turn, long bytes) {
        doneCount += turn.to() - turn.from();
        doneBytes += bytes;
    }
}
