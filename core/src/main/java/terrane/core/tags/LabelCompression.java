package terrane.core.tags;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.rows.Dictionary;

import java.util.ArrayList;
import java.util.Arrays;

/// Compresses bytes with texts of labels, by writing each distinct [piece][ValuePacker] once:
/// `docs/formats/rows.md`. Any bytes come back as they were.
public final class LabelCompression {
    /// Stands for a piece that follows. Other codes are 1 more than the number of a known one.
    private static final int NEW = 0;

    private LabelCompression() {}

    public static byte[] encode(byte[] plain) {
        var out = new ByteWriter(64 + plain.length / 8).varint(plain.length);
        var pieces = new Dictionary();
        // By piece, the one that has followed it last. Mostly that spares the search.
        int[] successors = new int[64];
        int last = 0;
        for (int at = 0; at < plain.length; at += pieces.shared()[last].length) {
            int known = pieces.size();
            int piece = successors[last];
            if (known == 0
                    || !ValuePacker.isNext(pieces.shared()[piece], plain, at, plain.length)) {
                piece =
                        pieces.code(
                                plain, at, ValuePacker.endOfPiece(plain, at, plain.length) - at);
            }
            if (piece < known) {
                out.varint(piece + 1L);
            } else {
                out.varint(NEW).bytes(pieces.shared()[piece]);
                successors =
                        piece < successors.length
                                ? successors
                                : Arrays.copyOf(successors, 2 * piece);
            }
            successors[last] = piece;
            last = piece;
        }
        return out.toBytes();
    }

    /// @throws terrane.core.TerraneException.Corrupt if they are no such bytes, or stand for too
    ///   many
    public static byte[] decode(byte[] encoded, int bytesMax) {
        var in = new ByteReader(encoded);
        int length = in.varint32();
        if (length > bytesMax) {
            throw in.corrupt("pieces of %d bytes".formatted(length));
        }
        byte[] plain = new byte[length];
        var pieces = new ArrayList<byte[]>();
        for (int at = 0; at < length; ) {
            int code = in.varint32();
            if (code == NEW) {
                pieces.add(in.bytes());
                code = pieces.size();
            }
            if (code > pieces.size() || pieces.get(code - 1).length > length - at) {
                throw in.corrupt("piece %d is unknown or too long".formatted(code));
            }
            byte[] piece = pieces.get(code - 1);
            System.arraycopy(piece, 0, plain, at, piece.length);
            at += piece.length;
        }
        in.end("pieces");
        return plain;
    }
}
