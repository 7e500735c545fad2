package terrane.frontend.protocol.postgres.copy;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The content of a client's CopyData messages, up to its CopyDone. No message is held whole.
///
/// A failure of the connection is an [UncheckedIOException], which tells it from damaged data.
public final class CopyDataStream extends InputStream {
    private static final int REASON_BYTES_MAX = 1_000;

    private final DataInputStream in;

    /// Of the current message.
    private int restBytes;

    private boolean isDone;

    public CopyDataStream(DataInputStream in) {
        this.in = in;
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    /// @throws TerraneException.Rejected if the client gives up
    @Override
    public int read(byte[] bytes, int from, int length) {
        try {
            while (restBytes == 0 && !isDone) {
                nextMessage();
            }
            if (isDone) {
                return -1;
            }
            int count = in.read(bytes, from, Math.min(length, restBytes));
            if (count < 0) {
                throw new EOFException("the client has left within a COPY");
            }
            restBytes -= count;
            return count;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Makes a reader of gzip look for a further member.
    @Override
    public int available() {
        return isDone ? 0 : 1;
    }

    private void nextMessage() throws IOException {
        int type = in.readUnsignedByte();
        int length = in.readInt() - Integer.BYTES;
        if (length < 0 || type == 'X') {
            throw new EOFException("the client has left within a COPY");
        }
        if (type == 'd') {
            restBytes = length;
            return;
        }
        byte[] body = in.readNBytes(Math.min(length, REASON_BYTES_MAX));
        in.skipNBytes(length - body.length);
        // Clients send Flush and Sync behind each Execute, before they know that it is a COPY.
        isDone = type != 'H' && type != 'S';
        if (type == 'f') {
            throw TerraneException.rejected(
                    ErrorCode.CANCELLED,
                    "COPY from stdin failed: %s",
                    new String(body, StandardCharsets.UTF_8).replace("\0", ""));
        }
        if (isDone && type != 'c') {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the client has sent another message within a COPY; end the COPY first:"
                            + " type=%c",
                    (char) type);
        }
    }

    /// Skips the rest of the current message, so that the connection can read the next one.
    public void skipMessage() throws IOException {
        in.skipNBytes(restBytes);
        restBytes = 0;
    }
}
