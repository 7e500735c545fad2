package terrane.frontend.protocol.mysql;

import terrane.wire.tls.NodeTls;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/// Frames and numbers the packets of one connection.
final class PacketChannel {
    /// A payload of this size continues in the next packet.
    static final int PACKET_BYTES_MAX = 0xFF_FFFF;

    private static final int HEADER_BYTES = 4;

    private final Socket socket;

    /// Without a buffer, because TLS may begin behind a packet.
    private DataInputStream in;

    private OutputStream out;
    private int sequence;

    PacketChannel(Socket socket) throws IOException {
        this.socket = socket;
        in = new DataInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    void encrypt(NodeTls tls) throws IOException {
        var encrypted =
                tls.server()
                        .getSocketFactory()
                        .createSocket(socket, InputStream.nullInputStream(), true);
        in = new DataInputStream(encrypted.getInputStream());
        out = new BufferedOutputStream(encrypted.getOutputStream());
    }

    /// Waits for the next packet, and returns the length of its payload.
    int readHeader() throws IOException {
        var header = read(HEADER_BYTES);
        int length = (int) header.number(3);
        sequence = header.u8() + 1;
        return length;
    }

    PacketReader read(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return new PacketReader(bytes);
    }

    /// Reads a part of a payload.
    void read(byte[] bytes, int from, int length) throws IOException {
        in.readFully(bytes, from, length);
    }

    /// Skips a payload, with the packets in which it continues.
    void skip(int length) throws IOException {
        int next = length;
        while (next == PACKET_BYTES_MAX) {
            in.skipNBytes(next);
            next = readHeader();
        }
        in.skipNBytes(next);
    }

    void write(PacketWriter packet) throws IOException {
        write(packet.toBytes());
    }

    void write(byte[] payload) throws IOException {
        for (int at = 0; at <= payload.length; at += PACKET_BYTES_MAX) {
            int length = Math.min(PACKET_BYTES_MAX, payload.length - at);
            out.write(
                    new byte[] {
                        (byte) length,
                        (byte) (length >> 8),
                        (byte) (length >> 16),
                        (byte) sequence++
                    });
            out.write(payload, at, length);
        }
    }

    void flush() throws IOException {
        out.flush();
    }
}
