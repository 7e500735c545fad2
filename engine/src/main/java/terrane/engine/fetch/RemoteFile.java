package terrane.engine.fetch;

import terrane.engine.fetch.PagePlan.Tier;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetFooter.Extent;
import terrane.engine.parquet.RangeReader;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Reads, for one query, those ranges of a file in shared storage that its scan asks for, and what
/// [ReadAhead] adds.
final class RemoteFile implements RangeReader {
    private static final int TAIL_BYTES_MIN = 64 << 10;
    private static final int TAIL_BYTES_MAX = 2 << 20;

    /// This part of most files has their footer and the root of their index. Small ones need a
    /// hundredth.
    private static final int TAIL_SHARE = 512;

    private final BlockCache blocks;
    private final StoredFile file;
    private final ReadAhead.OfQuery query;
    private final StoreTraffic traffic;
    private final Path path;

    /// Is held during the fetch after a miss, which mostly has what other threads lack.
    private final ReentrantLock lock = new ReentrantLock();

    private volatile ReadAhead ahead;

    RemoteFile(
            FileFetcher fetcher, StoredFile file, ReadAhead.OfQuery query, StoreTraffic traffic) {
        this.blocks = fetcher.blocks();
        this.file = file;
        this.query = query;
        this.traffic = traffic;
        this.path = fetcher.cache().unusedPath();
        this.ahead = new ReadAhead(basicPlan(file), Optional.empty(), query);
        RangeReader.Served.add(path, this);
    }

    private static PagePlan basicPlan(StoredFile file) {
        long size = file.sizeBytes();
        long tail =
                Math.clamp(
                        size / TAIL_SHARE,
                        Math.clamp(size / 100, TAIL_BYTES_MIN, 2 * TAIL_BYTES_MIN),
                        TAIL_BYTES_MAX);
        return new PagePlan(
                Map.of(
                        Tier.HEAD,
                        Blocks.between(Math.max(0, size - tail), size),
                        Tier.FILE,
                        Blocks.between(0, size)),
                0);
    }

    /// For [RangeReader#open], until [#release].
    Path path() {
        return path;
    }

    /// Fetches what every scan reads first.
    void fetchTail() throws InterruptedException {
        fetch(basicPlan(file).of(Tier.HEAD));
    }

    /// Fetches blocks, all at once, unless the cache could not keep them.
    ///
    /// @throws TerraneException.Unavailable if the store does not reply
    /// @throws TerraneException.Corrupt if the object does not exist or is too short
    void fetch(BitSet numbers) throws InterruptedException {
        if (canKeep(numbers)) {
            blocks.load(file, numbers, FileFetcher.FETCHES_MAX, traffic);
        }
    }

    boolean canKeep(BitSet numbers) {
        return Blocks.sizeBytes(numbers) <= query.bytesMax();
    }

    /// Reads ahead by this plan from now on.
    void expect(PagePlan plan, ParquetFooter footer) {
        ahead = new ReadAhead(basicPlan(file).plus(plan), Optional.of(footer), query);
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
    public void prefetch(List<Extent> extents) throws IOException {
        await(() -> fetch(Blocks.of(extents)));
    }

    @Override
    public void read(long position, byte[] target, int length) throws IOException {
        if (position < 0 || length > file.sizeBytes() - position) {
            throw new EOFException("file is shorter: object=" + file.object());
        }
        if (!blocks.read(file, position, target, length)) {
            await(() -> readMissing(position, target, length));
        }
    }

    private void readMissing(long position, byte[] target, int length) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            var lacking = blocks.missing(file, Blocks.between(position, position + length));
            if (!lacking.isEmpty()) {
                blocks.load(
                        file, ahead.afterMiss(position, lacking), FileFetcher.FETCHES_MAX, traffic);
            }
        } finally {
            lock.unlock();
        }
        if (!blocks.read(file, position, target, length)) { // they were evicted at once
            System.arraycopy(blocks.fetch(file, position, length, traffic), 0, target, 0, length);
        }
    }

    private void await(Transfers.Transfer fetch) throws InterruptedIOException {
        try {
            fetch.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            var interrupted = new InterruptedIOException("interrupted during a read of " + name());
            interrupted.initCause(e);
            throw interrupted;
        }
    }

    /// Does nothing, because the threads of a scan share this reader.
    @Override
    public void close() {}

    /// To be called when the query has ended.
    void release() {
        RangeReader.Served.remove(path);
    }
}
