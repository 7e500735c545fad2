package terrane.core.tags;

import java.util.Arrays;

/// Reads what a [ValuePacker] has written. A packed value begins with twice its length, plus 1 if
/// its bytes follow as they are. Otherwise the codes of its pieces follow. All numbers are varints.
///
/// @param plain the first values, which are not packed
/// @param positions of each further one: its chunk above [#OFFSET_BITS], and where it begins there
record PackedValues(
        ValueList.Plain plain,
        int count,
        int[] positions,
        byte[][] chunks,
        byte[][] pieces,
        long sizeBytes)
        implements ValueList {
    static final int OFFSET_BITS = 16;

    private static final class Reader {
        private final byte[] chunk;
        private int at;

        Reader(byte[][] chunks, int position) {
            chunk = chunks[position >>> OFFSET_BITS];
            at = position & ((1 << OFFSET_BITS) - 1);
        }

        int next() {
            int value = 0;
            for (int shift = 0; ; shift += 7) {
                byte part = chunk[at++];
                value |= (part & 0x7F) << shift;
                if (part >= 0) {
                    return value;
                }
            }
        }
    }

    private Reader reader(int code) {
        return new Reader(chunks, positions[code - plain.count()]);
    }

    private static boolean isLiteral(int head) {
        return (head & 1) == 1;
    }

    @Override
    public byte[] get(int code) {
        if (code < plain.count()) {
            return plain.get(code);
        }
        var in = reader(code);
        int head = in.next();
        if (isLiteral(head)) {
            return Arrays.copyOfRange(in.chunk, in.at, in.at + head / 2);
        }
        byte[] value = new byte[head / 2];
        for (int at = 0; at < value.length; ) {
            byte[] piece = pieces[in.next()];
            System.arraycopy(piece, 0, value, at, piece.length);
            at += piece.length;
        }
        return value;
    }

    @Override
    public int length(int code) {
        return code < plain.count() ? plain.length(code) : reader(code).next() / 2;
    }

    /// Only the last piece of a value can be the beginning of another piece. So the first pieces
    /// that differ decide.
    @Override
    public int compare(int one, int other) {
        if (Math.min(one, other) < plain.count()) {
            return ValueList.super.compare(one, other);
        }
        var left = reader(one);
        var right = reader(other);
        int leftHead = left.next();
        int rightHead = right.next();
        if (isLiteral(leftHead | rightHead)) {
            return ValueList.super.compare(one, other);
        }
        for (int rest = Math.min(leftHead, rightHead) / 2; rest > 0; ) {
            int leftPiece = left.next();
            int rightPiece = right.next();
            if (leftPiece != rightPiece) {
                return Arrays.compareUnsigned(pieces[leftPiece], pieces[rightPiece]);
            }
            rest -= pieces[leftPiece].length;
        }
        return leftHead - rightHead;
    }

    @Override
    public int compareTo(int code, byte[] bytes, int from, int to) {
        if (code < plain.count()) {
            return plain.compareTo(code, bytes, from, to);
        }
        var in = reader(code);
        int head = in.next();
        if (isLiteral(head)) {
            return Arrays.compareUnsigned(in.chunk, in.at, in.at + head / 2, bytes, from, to);
        }
        for (int at = from; at < from + head / 2; ) {
            byte[] piece = pieces[in.next()];
            int order =
                    Arrays.compareUnsigned(
                            piece, 0, piece.length, bytes, at, Math.min(to, at + piece.length));
            if (order != 0) {
                return order;
            }
            at += piece.length;
        }
        return head / 2 - (to - from);
    }
}
