package terrane.frontend.protocol.mysql;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.frontend.protocol.tcp.ConnectionListener;
import terrane.frontend.protocol.tcp.PortContext;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;

/// One connection of a client, from its start to its end. It reads a command, carries it out and
/// writes the reply, one after the other.
public final class MySqlConnection implements ConnectionListener.Handler {
    /// Smaller packets are not counted. With the most connections they take 64 MiB.
    private static final int COUNTED_BYTES_MIN = 64 << 10;

    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    private final PortContext context;
    private final ConnectionListener listener;
    private final Socket socket;
    private final PacketChannel channel;
    private final int id;
    private volatile boolean isIdle;
    private volatile boolean isStopping;

    public MySqlConnection(PortContext context, ConnectionListener listener, Socket socket, int id)
            throws IOException {
        this.context = context;
        this.listener = listener;
        this.socket = socket;
        this.channel = new PacketChannel(socket);
        this.id = id;
    }

    /// As logs show it.
    String name() {
        return "mysql[%s:%d]".formatted(socket.getInetAddress().getHostAddress(), socket.getPort());
    }

    @Override
    public void serve() throws IOException, InterruptedException {
        try {
            socket.setSoTimeout((int) LOGIN_TIMEOUT.toMillis());
            var greeted =
                    new MySqlLogin(context, channel)
                            .run(id, socket.getInetAddress().getHostAddress(), name());
            socket.setSoTimeout(0);
            try (var commands = new MySqlCommands(context, listener, channel, greeted, id)) {
                channel.write(PacketWriter.ok(0, MySqlCommands.AUTOCOMMIT));
                do {
                    channel.flush();
                    isIdle = true;
                } while (!isStopping && serveNext(commands));
            }
        } catch (TerraneException e) {
            channel.write(PacketWriter.error(e));
            channel.flush();
        } catch (UncheckedIOException e) {
            throw new IOException("a result could not be sent", e);
        }
    }

    /// @return false if the client leaves
    private boolean serveNext(MySqlCommands commands) throws IOException, InterruptedException {
        int length = channel.readHeader();
        isIdle = false;
        try (var _ = reserve(length)) {
            return commands.run(channel.read(length));
        } catch (TerraneException e) {
            channel.write(PacketWriter.error(e));
            return true;
        }
    }

    /// Skips the payload if there is no memory for it.
    private MemoryLimiter.Reservation reserve(int length) throws IOException, InterruptedException {
        try {
            if (length == PacketChannel.PACKET_BYTES_MAX) {
                throw TerraneException.rejected(
                        ErrorCode.TOO_LARGE,
                        "a command must be smaller than 16 MiB; send less at once");
            }
            return context.budget()
                    .reserve(
                            length < COUNTED_BYTES_MIN ? 0 : length,
                            context.clock(),
                            MEMORY_TIMEOUT);
        } catch (TerraneException e) {
            channel.skip(length);
            throw e;
        }
    }

    @Override
    public void refuse() throws IOException {
        channel.write(PacketWriter.error(1040, "08004", "too many connections"));
        channel.flush();
    }

    @Override
    public void stop() throws IOException {
        isStopping = true;
        if (isIdle) {
            socket.shutdownInput();
        }
    }
}
