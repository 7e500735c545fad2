package terrane.engine.fetch;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.engine.parquet.RangeReader;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

/// Reads, for one query, only those ranges of a file in shared storage that its scan asks for. When
/// the ranges have cost as much as the whole file would, it downloads that and reads on from there.
final class RemoteFile implements RangeReader {
    /// Has the footer of most files.
    private static final int TAIL_BYTES = 64 << 10;

    /// For a scan that reads much of a file which the cache has no room for.
    private static final int AHEAD_BYTES = 1 << 20;

    private final FileFetcher fetcher;
    private final StoredFile file;
    private final StoreTraffic traffic;
    private final Path path;
    private final ReentrantLock lock = new ReentrantLock();
    private FileCache.@Nullable Handle copy;
    private volatile @Nullable RangeReader local;
    private volatile boolean hasNoRoom;
    private boolean isReleased;

    /// Blocks that the scan will need, and that come together when it reads the first of them.
    private final AtomicReference<BitSet> expected = new AtomicReference<>(new BitSet());

    /// @param hasNoRoom whether the cache has refused the file already
    RemoteFile(FileFetcher fetcher, StoredFile file, boolean hasNoRoom, StoreTraffic traffic) {
        this.fetcher = fetcher;
        this.file = file;
        this.hasNoRoom = hasNoRoom;
        this.traffic = traffic;
        this.path = fetcher.cache().unusedPath();
        RangeReader.Served.add(path, this);
    }

    /// For [RangeReader#open], until [#release].
    Path path() {
        return path;
    }

    /// Fetches what every scan reads first.
    void fetchTail() throws InterruptedException {
        var tail = new BitSet();
        tail.set(
                BlockCache.numberOf(Math.max(0, file.sizeBytes() - TAIL_BYTES)),
                BlockCache.numberOf(file.sizeBytes() - 1) + 1);
        fetch(tail);
    }

    /// Fetches blocks, all at once.
    ///
    /// @throws TerraneException.Unavailable if the store does not reply
    /// @throws TerraneException.Corrupt if the object does not exist or is too short
    void fetch(BitSet blocks) throws InterruptedException {
        fetcher.blocks().load(file, blocks, traffic);
    }

    /// Has these blocks fetched together when the scan first reads one of them, unless they are
    /// there then.
    void expect(BitSet blocks) {
        expected.set(blocks);
    }

    @Override
    public String name() {
        return file.object();
    }

    @Override
    public long sizeBytes() {
        return file.sizeBytes();
    }

    @Override
    public void read(long position, byte[] target, int length) throws IOException {
        if (position < 0 || length > file.sizeBytes() - position) {
            throw new EOFException("file is shorter: object=" + file.object());
        }
        var whole = local;
        if (whole != null) {
            whole.read(position, target, length);
            return;
        }
        try {
            var blocks = Objects.requireNonNull(expected.get());
            if (blocks.get(BlockCache.numberOf(position))
                    && expected.compareAndSet(blocks, new BitSet())) {
                fetch(blocks);
            }
            if (length > 0
                    && fetcher.blocks()
                            .read(
                                    file,
                                    position,
                                    target,
                                    length,
                                    hasNoRoom ? AHEAD_BYTES : 0,
                                    traffic)
                    && !hasNoRoom
                    && fetcher.countRange(file)) {
                download();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            var interrupted = new InterruptedIOException("interrupted during a read of " + name());
            interrupted.initCause(e);
            throw interrupted;
        }
    }

    private void download() throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            if (copy == null && !isReleased) {
                fetcher.run(
                        file.sizeBytes(),
                        () ->
                                copy =
                                        fetcher.cache()
                                                .open(file.object(), file.sizeBytes(), traffic));
                local = RangeReader.open(Objects.requireNonNull(copy).path());
                fetcher.forgetRanges(file);
            }
        } catch (TerraneException.Unavailable e) {
            if (!FileCache.isLackOfRoom(e)) {
                throw e;
            }
            hasNoRoom = true;
        } finally {
            lock.unlock();
        }
    }

    /// Does nothing, because the threads of a scan share this reader.
    @Override
    public void close() {}

    /// To be called when the query has ended.
    void release() {
        RangeReader.Served.remove(path);
        lock.lock();
        try (var _ = copy;
                var _ = local) {
            isReleased = true;
        } catch (IOException e) {
            throw new UncheckedIOException("a data file cannot be closed", e);
        } finally {
            lock.unlock();
        }
    }
}
