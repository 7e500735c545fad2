package terrane.frontend.protocol.postgres;

import java.io.IOException;
import java.io.OutputStream;

/// Sends messages to a client: small ones together, large results at once.
final class ClientOutput {
    private static final int WAITING_BYTES_MAX = 64 << 10;

    private final OutputStream stream;
    private final MessageBuffer messages = new MessageBuffer();

    ClientOutput(OutputStream stream) {
        this.stream = stream;
    }

    /// The messages that wait for [#flush].
    MessageBuffer messages() {
        return messages;
    }

    void flush() throws IOException {
        stream.write(messages.bytes(), 0, messages.size());
        stream.flush();
        messages.cut(0);
    }

    /// Sends rows after the messages that wait.
    void rows(MessageBuffer rows, int from, int length) throws IOException {
        if (messages.size() + length <= WAITING_BYTES_MAX) {
            messages.raw(rows.bytes(), from, length);
            return;
        }
        flush();
        stream.write(rows.bytes(), from, length);
    }
}
