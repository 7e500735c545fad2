package terrane.frontend.protocol.mysql;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;
import terrane.frontend.write.load.LoadExecutor;
import terrane.query.load.LoadDataParser;
import terrane.query.load.TextRows;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// Carries out `LOAD DATA LOCAL`: asks the client for the file that its statement names, and reads
/// the packets of that file as one stream. A failure of the connection is an
/// [UncheckedIOException], which tells it from damaged data.
final class LocalInfile extends InputStream {
    private static final int FILE_REQUEST = 0xFB;

    private final PacketChannel channel;

    /// Of the current packet.
    private int restBytes;

    /// Whether the current packet continues in the next one, which may then be empty.
    private boolean isContinued;

    private boolean isDone;

    private LocalInfile(PacketChannel channel) {
        this.channel = channel;
    }

    /// @param isAllowed whether the client has said at its login that it sends files
    /// @return the number of rows
    static long load(
            String sql,
            PortContext context,
            PacketChannel channel,
            Session session,
            boolean isAllowed)
            throws IOException, InterruptedException {
        var loads = context.executor().loads();
        var statement = LoadDataParser.parse(loads.cursor(sql, session));
        if (!isAllowed) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "this client sends no files; connect with --local-infile, local_infile=True or"
                            + " allowLoadLocalInfile=true");
        }
        var table = loads.prepare(statement.load(), session);
        try (var _ =
                context.budget()
                        .reserve(
                                LoadExecutor.MEMORY_BYTES,
                                context.clock(),
                                LoadExecutor.MEMORY_TIMEOUT)) {
            channel.write(new PacketWriter().u8(FILE_REQUEST).raw(statement.file()));
            channel.flush();
            var file = new LocalInfile(channel);
            try {
                return loads.run(
                        table, () -> TextRows.open(statement.load(), table, file), session);
            } finally {
                // The client reads no reply before it has sent everything.
                file.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int from, int length) {
        try {
            while (restBytes == 0 && !isDone) {
                restBytes = channel.readHeader();
                isDone = restBytes == 0 && !isContinued;
                isContinued = restBytes == PacketChannel.PACKET_BYTES_MAX;
            }
            if (isDone) {
                return -1;
            }
            int count = Math.min(length, restBytes);
            channel.read(bytes, from, count);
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
}
