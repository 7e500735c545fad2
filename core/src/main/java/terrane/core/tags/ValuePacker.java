package terrane.core.tags;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.rows.Dictionary;

import java.util.Arrays;

/// Collects values, and packs all but the first ones. It cuts a value into *pieces* behind each
/// quote with a comma, where a text of labels has the next label, and keeps each distinct piece
/// once. Any bytes come back as they were. Not thread-safe, but its [#values] are.
public final class ValuePacker {
    /// So many bytes stay plain of values that are kept for long.
    public static final long KEPT_PLAIN_BYTES = 1 << 20;

    /// The same for those of one query, which would soon unpack them again.
    public static final long QUERY_PLAIN_BYTES = HeapLimit.of(64L << 20, 64);

    private static final int CHUNK_BYTES = 1 << PackedValues.OFFSET_BITS;
    private static final int CHUNKS_MAX = 1 << (Integer.SIZE - PackedValues.OFFSET_BITS);
    private static final int VARINT_BYTES_MAX = 5;

    private final long plainBytesMax;
    private byte[][] plain = new byte[8][];
    private int plainCount;
    private int count;

    /// Of the plain values and the chunks.
    private long arrayBytes;

    /// What the values of one piece would take as arrays.
    private long literalBytes;

    private long postingCount;

    private final Dictionary pieces = new Dictionary();
    private int[] positions = new int[0];
    private byte[][] chunks = new byte[0][];
    private int chunkCount;
    private byte[] chunk = new byte[0];
    private int offset;

    /// The codes of the last value's pieces. Most of the next one's are the same.
    private int[] lastPieces = new int[0];

    private @Nullable PackedValues packed;

    /// @param plainBytesMax once the values take so many, further ones are packed
    public ValuePacker(long plainBytesMax) {
        this.plainBytesMax = plainBytesMax;
    }

    /// Reads each value once, in their order.
    public static ValueList copy(ValueList values, long plainBytesMax) {
        var packer = new ValuePacker(plainBytesMax);
        for (int code = 0; code < values.count(); code++) {
            packer.add(values.get(code));
        }
        return packer.values();
    }

    public int count() {
        return count;
    }

    /// About what this takes in memory.
    public long sizeBytes() {
        return arrayBytes
                + (count == plainCount
                        ? 0
                        : pieces.sizeBytes() + (long) Integer.BYTES * positions.length);
    }

    /// About what an index of the packed labels takes: a key for each distinct one, and a posting
    /// for each in a value.
    public long indexBytes() {
        return count == plainCount ? 0 : pieces.sizeBytes() + literalBytes + postingCount * 3 / 2;
    }

    /// Those so far.
    public ValueList values() {
        return count == plainCount ? new ValueList.Plain(plain, count) : packed();
    }

    private PackedValues packed() {
        if (packed == null || packed.count() != count) {
            packed =
                    new PackedValues(
                            new ValueList.Plain(plain, plainCount),
                            count,
                            positions,
                            chunks,
                            pieces.shared(),
                            sizeBytes());
        }
        return packed;
    }

    /// Whether a value has these bytes.
    public boolean matches(int code, byte[] bytes, int from, int to) {
        return code < plainCount
                ? Arrays.equals(plain[code], 0, plain[code].length, bytes, from, to)
                : packed().compareTo(code, bytes, from, to) == 0;
    }

    /// @param value may be kept, and must not change
    public void add(byte[] value) {
        if (arrayBytes >= plainBytesMax) {
            pack(value, 0, value.length);
            return;
        }
        if (count == plain.length) {
            plain = Arrays.copyOf(plain, 2 * count);
        }
        plain[count++] = value;
        plainCount = count;
        arrayBytes += ValueList.ARRAY_BYTES + value.length;
    }

    void addCopy(byte[] bytes, int from, int to) {
        if (arrayBytes >= plainBytesMax) {
            pack(bytes, from, to);
        } else {
            add(Arrays.copyOfRange(bytes, from, to));
        }
    }

    private void pack(byte[] bytes, int from, int to) {
        int length = to - from;
        if (endOfPiece(bytes, from, to) == to) {
            begin(2 * length + 1, length);
            System.arraycopy(bytes, from, chunk, offset, length);
            offset += length;
            literalBytes += ValueList.ARRAY_BYTES + length;
            return;
        }
        int pieceCount = findPieces(bytes, from, to);
        postingCount += pieceCount;
        begin(2 * length, VARINT_BYTES_MAX * pieceCount);
        for (int i = 0; i < pieceCount; i++) {
            write(lastPieces[i]);
        }
    }

    /// Puts their codes into [#lastPieces].
    ///
    /// @return how many they are
    private int findPieces(byte[] bytes, int from, int to) {
        int found = 0;
        for (int at = from; at < to; found++) {
            if (found == lastPieces.length) {
                lastPieces = Arrays.copyOf(lastPieces, 2 * found + 8);
            }
            if (pieces.size() == 0 || !isNext(pieces.shared()[lastPieces[found]], bytes, at, to)) {
                lastPieces[found] = pieces.code(bytes, at, endOfPiece(bytes, at, to) - at);
            }
            at += pieces.shared()[lastPieces[found]].length;
        }
        return found;
    }

    static boolean isNext(byte[] piece, byte[] bytes, int from, int to) {
        int end = from + piece.length;
        return (end == to || (end < to && piece.length > 1 && isCut(bytes, end)))
                && Arrays.equals(piece, 0, piece.length, bytes, from, end);
    }

    static int endOfPiece(byte[] bytes, int from, int to) {
        for (int end = from + 2; end < to; end++) {
            if (isCut(bytes, end)) {
                return end;
            }
        }
        return to;
    }

    private static boolean isCut(byte[] bytes, int before) {
        return bytes[before - 1] == ',' && bytes[before - 2] == '"';
    }

    /// Begins a value, with room for so many bytes behind its head.
    private void begin(int head, int bytes) {
        if (offset + VARINT_BYTES_MAX + bytes > Math.min(chunk.length, CHUNK_BYTES)) {
            addChunk(Math.max(CHUNK_BYTES, VARINT_BYTES_MAX + bytes));
        }
        int place = count++ - plainCount;
        if (place == positions.length) {
            positions = Arrays.copyOf(positions, place + place / 2 + 8);
        }
        positions[place] = ((chunkCount - 1) << PackedValues.OFFSET_BITS) | offset;
        write(head);
    }

    private void addChunk(int bytes) {
        if (chunkCount == CHUNKS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the values of a tag take too much memory; split the region: bytes=%d",
                    arrayBytes);
        }
        if (chunkCount == chunks.length) {
            chunks = Arrays.copyOf(chunks, 2 * chunkCount + 8);
        }
        chunk = new byte[bytes];
        chunks[chunkCount++] = chunk;
        offset = 0;
        arrayBytes += bytes;
    }

    private void write(int number) {
        int rest = number;
        for (; rest > 0x7F; rest >>>= 7) {
            chunk[offset++] = (byte) (rest | 0x80);
        }
        chunk[offset++] = (byte) rest;
    }
}
