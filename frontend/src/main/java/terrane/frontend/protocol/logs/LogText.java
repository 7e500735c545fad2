package terrane.frontend.protocol.logs;

import terrane.core.TerraneException;
import terrane.frontend.write.log.LogValues;
import terrane.query.text.TextInput;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/// The text of a body with many logs, of which some may have bytes that are not in its encoding.
/// Those logs are refused by [#check], and the others can still be stored.
///
/// @param isDamaged whether [#DAMAGE] stands for such bytes in the text
public record LogText(String text, boolean isDamaged) {
    /// Unicode reserves this code for the use within programs.
    private static final char DAMAGE = '\uFFFF';

    /// @param type the content type
    /// @param isStrict whether one wrong byte refuses the body, with its line
    /// @throws TerraneException.Rejected also if the body as a whole is in another encoding
    public static LogText of(String type, byte[] body, boolean isStrict) {
        var input = TextInput.ofBody(type);
        try {
            return new LogText(input.text(body), false);
        } catch (TerraneException.Rejected e) {
            if (isStrict || isWide(body)) {
                throw e;
            }
            boolean hasMark = body.length > 2 && ByteBuffer.wrap(body).getShort() == (short) 0xEFBB;
            var charset = input.charset().filter(_ -> !hasMark).orElse(StandardCharsets.UTF_8);
            int from = hasMark ? 3 : 0;
            try {
                var decoded =
                        charset.newDecoder()
                                .onMalformedInput(CodingErrorAction.REPLACE)
                                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                                .replaceWith(String.valueOf(DAMAGE))
                                .decode(ByteBuffer.wrap(body, from, body.length - from));
                return new LogText(decoded.toString(), true);
            } catch (CharacterCodingException _) {
                throw e;
            }
        }
    }

    /// UTF-16 and UTF-32, in which a lost byte changes all that follows.
    private static boolean isWide(byte[] body) {
        for (int i = 0; i < Math.min(4, body.length); i++) {
            if (body[i] == 0) {
                return true;
            }
        }
        int mark = body.length < 2 ? 0 : Short.toUnsignedInt(ByteBuffer.wrap(body).getShort());
        return mark == 0xFFFE || mark == 0xFEFF;
    }

    /// @param part of the text
    /// @return the same
    /// @throws TerraneException.Rejected if it has wrong bytes
    public String check(String part) {
        if (isDamaged && part.indexOf(DAMAGE) >= 0) {
            throw LogValues.invalid(
                    "the log has bytes that are not in its encoding; send UTF-8, or name the"
                        + " encoding in the header Content-Type, as in `; charset=windows-1252`");
        }
        return part;
    }
}
