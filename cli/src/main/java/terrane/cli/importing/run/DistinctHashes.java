package terrane.cli.importing.run;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/// Counts the different hashes of each key in bounded memory. It writes sorted runs to a temporary
/// file, eight bytes for a hash, and merges them. Not thread-safe.
public final class DistinctHashes<K> implements AutoCloseable {
    /// 8 MiB, and as much again while arrays grow.
    private static final int BUFFERED_MAX = 1 << 20;

    /// For each run in a merge: ten billion hashes of one key take 40 MiB.
    private static final int BLOCK_BYTES = 4_096;

    private final int bufferedMax;
    private final Map<K, Hashes> byKey = new HashMap<>();
    private int buffered;
    private @Nullable FileChannel file;

    private record Run(long fromBytes, long toBytes) {}

    private static final class Hashes {
        private final List<Run> runs = new ArrayList<>();
        private long[] values = {};
        private int size;

        /// Sorts the values and drops repeated ones.
        void compact() {
            Arrays.sort(values, 0, size);
            int kept = 0;
            for (int i = 0; i < size; i++) {
                if (kept == 0 || values[i] != values[kept - 1]) {
                    values[kept++] = values[i];
                }
            }
            size = kept;
        }
    }

    public DistinctHashes() {
        this(BUFFERED_MAX);
    }

    DistinctHashes(int bufferedMax) {
        this.bufferedMax = bufferedMax;
    }

    /// Extends a hash by a text. Among a billion hashes, two are equal by chance in 3 % of cases.
    public static long hash(long hash, String text) {
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x9E37_79B9_7F4A_7C15L;
            hash ^= hash >>> 32;
        }
        return hash(hash, text.length());
    }

    public static long hash(long hash, long number) {
        return mix(mix(hash + 0x9E37_79B9_7F4A_7C15L) ^ number);
    }

    private static long mix(long bits) {
        bits = (bits ^ (bits >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return bits ^ (bits >>> 31);
    }

    public void add(K key, long hash) {
        var hashes = byKey.computeIfAbsent(key, _ -> new Hashes());
        if (hashes.size == hashes.values.length) {
            hashes.values = Arrays.copyOf(hashes.values, Math.max(8, 2 * hashes.size));
        }
        hashes.values[hashes.size++] = hash;
        if (++buffered == bufferedMax) {
            byKey.values().forEach(this::spill);
            buffered = 0;
        }
    }

    public long count(K key) {
        var hashes = byKey.get(key);
        if (hashes == null) {
            return 0;
        }
        if (hashes.runs.isEmpty()) {
            hashes.compact();
            return hashes.size;
        }
        spill(hashes);
        try {
            return merge(hashes.runs);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void spill(Hashes hashes) {
        if (hashes.size == 0) {
            return;
        }
        hashes.compact();
        var bytes = ByteBuffer.allocate(Long.BYTES * hashes.size);
        bytes.asLongBuffer().put(hashes.values, 0, hashes.size);
        try {
            long from = file().position();
            while (bytes.hasRemaining()) {
                file().write(bytes);
            }
            hashes.runs.add(new Run(from, from + bytes.capacity()));
        } catch (IOException e) {
            throw failure(e);
        }
        hashes.values = new long[0];
        hashes.size = 0;
    }

    private long merge(List<Run> runs) throws IOException {
        var queue = new PriorityQueue<RunReader>(Comparator.comparingLong(run -> run.current));
        for (var run : runs) {
            var reader = new RunReader(run);
            if (reader.advance(file())) {
                queue.add(reader);
            }
        }
        long count = 0;
        long last = 0;
        for (var reader = queue.poll(); reader != null; reader = queue.poll()) {
            if (count == 0 || reader.current != last) {
                count++;
                last = reader.current;
            }
            if (reader.advance(file())) {
                queue.add(reader);
            }
        }
        return count;
    }

    private static final class RunReader {
        private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).limit(0);
        private final long toBytes;
        private long atBytes;
        private long current;

        RunReader(Run run) {
            atBytes = run.fromBytes();
            toBytes = run.toBytes();
        }

        boolean advance(FileChannel file) throws IOException {
            if (!block.hasRemaining()) {
                if (atBytes == toBytes) {
                    return false;
                }
                block.clear().limit((int) Math.min(BLOCK_BYTES, toBytes - atBytes));
                while (block.hasRemaining()) {
                    if (file.read(block, atBytes + block.position()) < 0) {
                        throw new EOFException("the file is cut short");
                    }
                }
                atBytes += block.flip().limit();
            }
            current = block.getLong();
            return true;
        }
    }

    private FileChannel file() throws IOException {
        if (file == null) {
            file =
                    FileChannel.open(
                            Files.createTempFile("terrane-import-", ".counts"),
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE);
        }
        return file;
    }

    private static UncheckedIOException failure(IOException e) {
        return new UncheckedIOException(
                "cannot count in a temporary file in " + System.getProperty("java.io.tmpdir"), e);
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
}
