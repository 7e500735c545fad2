package terrane.query.text;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads one text of a user. A byte order mark decides the encoding, then a charset that the user
/// has named; all other text must be UTF-8. Line ends stay as they are.
///
/// Reading throws `TerraneException.Rejected`, with the line, at the first bytes that are not in
/// that encoding.
///
/// @param name of the text in errors, such as `'data.csv'` or `the body`
/// @param advice how the user can name another encoding; empty if there is no way
public record TextInput(String name, Optional<Charset> charset, String advice) {
    private static final Pattern CHARSET =
            Pattern.compile(";\\s*charset\\s*=\\s*\"?([^\\s;\"]+)", Pattern.CASE_INSENSITIVE);

    /// What unpacking a request may take: enough for bzip2, and for `xz -6`, the default.
    static final int REQUEST_HEAP_BYTES_MAX = 9 << 20;

    /// Enough for `xz -9`.
    private static final int FILE_HEAP_BYTES_MAX = 65 << 20;

    /// Also covers the longest byte order mark.
    private static final int HEAD_BYTES = Packing.HEAD_BYTES;

    /// A text whose encoding the user cannot name.
    public static TextInput of(String name) {
        return new TextInput(name, Optional.empty(), "");
    }

    /// The body of an HTTP request.
    ///
    /// @throws TerraneException.Rejected if its charset is unknown
    public static TextInput ofBody(String contentType) {
        var named = CHARSET.matcher(contentType);
        return new TextInput(
                "the body",
                named.find() ? Optional.of(charset(named.group(1))) : Optional.empty(),
                "name its encoding in the header Content-Type, as in `; charset=windows-1252`");
    }

    /// @throws TerraneException.Rejected if there is none of that name
    public static Charset charset(String name) {
        try {
            return Charset.forName(name.strip().replaceFirst("(?i)^win(?=\\d)", "windows-"));
        } catch (IllegalArgumentException e) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "unknown encoding %s; use a name such as utf-8, utf-16le, windows-1252 or gbk",
                    TerraneException.quoted(name));
        }
    }

    /// Undoes each [Packing], which it knows by the first bytes. Other bytes pass as they are. The
    /// result may be far larger than the input.
    public static InputStream unpacked(InputStream in) throws IOException {
        return unpacked(in, FILE_HEAP_BYTES_MAX);
    }

    /// As [#unpacked], for what a client sends while many others may do the same.
    public static InputStream unpackedRequest(InputStream in) throws IOException {
        return unpacked(in, REQUEST_HEAP_BYTES_MAX);
    }

    private static InputStream unpacked(InputStream in, int heapBytesMax) throws IOException {
        var peeking = new PushbackInputStream(in, HEAD_BYTES);
        return Packing.of(peek(peeking)).unpack(peeking, heapBytesMax);
    }

    private static byte[] peek(PushbackInputStream in) throws IOException {
        byte[] head = in.readNBytes(HEAD_BYTES);
        in.unread(head);
        return head;
    }

    /// Decodes in bounded memory, and gives all characters before a fault. It does not unpack.
    public Reader reader(InputStream in) throws IOException {
        var peeking = new PushbackInputStream(in, HEAD_BYTES);
        byte[] head = peek(peeking);
        var mark = ByteOrderMark.of(head);
        if (mark.isPresent()) {
            peeking.skipNBytes(mark.get().sizeBytes());
            return new StrictReader(peeking, mark.get().charset(), this);
        }
        if (charset.isEmpty() && ByteOrderMark.isUnmarkedUtf16(head)) {
            throw refusal("%s seems to be UTF-16 without a byte order mark".formatted(name));
        }
        return new StrictReader(peeking, charset.orElse(StandardCharsets.UTF_8), this);
    }

    /// As [#reader], as well-formed UTF-8.
    public InputStream utf8(InputStream in) throws IOException {
        return new Utf8Stream(reader(in));
    }

    /// It does not unpack.
    public String text(byte[] bytes, int from, int length) {
        try {
            return readAll(new ByteArrayInputStream(bytes, from, length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String text(byte[] bytes) {
        return text(bytes, 0, bytes.length);
    }

    /// Reads to the end, without unpacking.
    public String readAll(InputStream in) throws IOException {
        var text = new StringWriter();
        reader(in).transferTo(text);
        return text.toString();
    }

    /// Reads a whole file of this machine, which may be packed.
    public static String read(Path file) throws IOException {
        try (var in = Files.newInputStream(file);
                var plain = unpacked(in)) {
            return of(file.toString()).readAll(plain);
        }
    }

    TerraneException refusal(String problem) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s; save it as UTF-8%s",
                problem,
                advice.isEmpty() ? "" : ", or " + advice);
    }
}
