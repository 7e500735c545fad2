package terrane.frontend.read;

import terrane.core.time.Threads;
import terrane.query.execute.Chunk;
import terrane.query.execute.ChunkStream;
import terrane.wire.message.RegionRequest.ScanChunk;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Returns the rows of several regions as they arrive. A few threads fetch them, and one thread
/// reads.
final class MergeScan implements ChunkStream {
    /// How many regions are read at once: enough to keep a query busy while each leader works.
    private static final int FETCHERS_MAX = 8;

    /// How many parts may wait for the reader; a part has about a megabyte.
    private static final int AHEAD_MAX = 8;

    /// A message from a fetching thread.
    private sealed interface Word {
        record Part(Chunk chunk) implements Word {}

        record Failed(RuntimeException error) implements Word {}

        /// A fetching thread has no more regions.
        record Ended() implements Word {}
    }

    private final ConcurrentLinkedQueue<RemoteRegionScan<ScanChunk>> waiting;
    private final BlockingQueue<Word> words = new ArrayBlockingQueue<>(AHEAD_MAX);
    private final List<Thread> fetchers = new ArrayList<>();
    private int running;

    MergeScan(List<RemoteRegionScan<ScanChunk>> scans) {
        waiting = new ConcurrentLinkedQueue<>(scans);
        running = Math.min(FETCHERS_MAX, scans.size());
        for (int i = 0; i < running; i++) {
            fetchers.add(Threads.virtual("scan-fetch", this::fetch));
        }
    }

    private void fetch() {
        try {
            try {
                var scan = waiting.poll();
                while (scan != null) {
                    drain(scan);
                    scan = waiting.poll();
                }
                words.put(new Word.Ended());
            } catch (RuntimeException e) {
                // Pass every error on, or the reader would wait for ever.
                words.put(new Word.Failed(e));
            } catch (Error e) {
                words.put(new Word.Failed(new IllegalStateException("cannot fetch rows", e)));
            }
        } catch (InterruptedException e) {
            // [#close] interrupted this thread: the rows are not needed any more.
            Thread.currentThread().interrupt();
        }
    }

    private void drain(RemoteRegionScan<ScanChunk> scan) throws InterruptedException {
        try (scan) {
            var part = scan.next();
            while (part.isPresent()) {
                words.put(new Word.Part(new Chunk(part.get().rowCount(), part.get().arrow())));
                part = scan.next();
            }
        }
    }

    @Override
    public Optional<Chunk> next() throws InterruptedException {
        while (running > 0) {
            switch (words.take()) {
                case Word.Part part -> {
                    return Optional.of(part.chunk());
                }
                case Word.Failed failed -> throw failed.error();
                case Word.Ended _ -> running--;
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        fetchers.forEach(Thread::interrupt);
    }
}
