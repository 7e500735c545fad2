package terrane.cli.importing.table;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Counts different hashes exactly, in bounded memory. What does not fit goes to a temporary file,
/// 8 bytes for each, in runs that are sorted.
final class DistinctCounter implements AutoCloseable {
    /// 8 MiB.
    static final int RUN_LENGTH = 1 << 20;

    /// Hashes that are read of a run at a time: 4 MiB in all for a billion rows.
    private static final int READ_LENGTH = 512;

    private final int runLength;
    private final List<Run> runs = new ArrayList<>();
    private long[] buffer = new long[16];
    private int size;
    private @Nullable FileChannel file;

    DistinctCounter(int runLength) {
        this.runLength = runLength;
    }

    void add(long hash) {
        if (size == runLength) {
            spill();
        } else if (size == buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.min(runLength, 2 * size));
        }
        buffer[size++] = hash;
    }

    /// Sorts the buffer, and keeps each hash once.
    private void compact() {
        Arrays.sort(buffer, 0, size);
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (kept == 0 || buffer[i] != buffer[kept - 1]) {
                buffer[kept++] = buffer[i];
            }
        }
        size = kept;
    }

    private void spill() {
        compact();
        var bytes = ByteBuffer.allocate(size * Long.BYTES);
        bytes.asLongBuffer().put(buffer, 0, size);
        try {
            if (file == null) {
                file =
                        FileChannel.open(
                                Files.createTempFile("terrane-import", ".keys"),
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.DELETE_ON_CLOSE);
            }
            runs.add(new Run(file, file.position(), file.position() + bytes.remaining()));
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            throw failure(e);
        }
        size = 0;
    }

    /// Call it once, at the end.
    long count() {
        if (runs.isEmpty()) {
            compact();
            return size;
        }
        spill();
        var queue = new PriorityQueue<Run>(Comparator.comparingLong(Run::head));
        runs.stream().filter(Run::advance).forEach(queue::add);
        long count = 0;
        long last = 0;
        while (!queue.isEmpty()) {
            var run = queue.remove();
            if (count == 0 || run.head() != last) {
                count++;
                last = run.head();
            }
            if (run.advance()) {
                queue.add(run);
            }
        }
        return count;
    }

    private static UncheckedIOException failure(IOException e) {
        return new UncheckedIOException(
                "cannot count the keys in a file under " + System.getProperty("java.io.tmpdir"), e);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static final class Run {
        private final FileChannel file;
        private final long end;
        private final ByteBuffer bytes = ByteBuffer.allocate(READ_LENGTH * Long.BYTES).limit(0);
        private long position;
        private long head;

        Run(FileChannel file, long position, long end) {
            this.file = file;
            this.position = position;
            this.end = end;
        }

        long head() {
            return head;
        }

        boolean advance() {
            if (!bytes.hasRemaining()) {
                if (position == end) {
                    return false;
                }
                fill();
            }
            head = bytes.getLong();
            return true;
        }

        private void fill() {
            bytes.clear().limit((int) Math.min(bytes.capacity(), end - position));
            try {
                while (bytes.hasRemaining()) {
                    if (file.read(bytes, position + bytes.position()) < 0) {
                        throw new EOFException();
                    }
                }
            } catch (IOException e) {
                throw failure(e);
            }
            position += bytes.flip().remaining();
        }
    }
}
