package terrane.frontend.protocol.logs;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.write.log.LogValues;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Reads the logs in the body of a request.
public final class LogBodies {
    /// The field that has a line of plain text.
    static final String MESSAGE = "message";

    /// Python writes NaN and Infinity into its JSON.
    private static final ObjectReader VALUES =
            JsonMapper.shared()
                    .readerFor(Object.class)
                    .with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private static final Pattern NEXT_OBJECT = Pattern.compile("[\\r\\n](?=\\{)");

    private LogBodies() {}

    /// One log of a body.
    ///
    /// @param text as it was sent
    /// @param fields throws `Rejected` if the log is malformed
    public record Log(Supplier<String> text, Supplier<Map<String, Object>> fields) {}

    /// As [#split], where one malformed log refuses the body.
    public static List<Map<String, Object>> read(String type, byte[] body) {
        return split(type, body, true).stream().map(log -> log.fields().get()).toList();
    }

    /// @param type the content type. JSON is a list of objects, or one object after the other
    /// @param isStrict whether wrong bytes or malformed JSON refuse the body. Otherwise reading
    ///   goes on with the next line that begins an object, unless the fault is in a list
    public static List<Log> split(String type, byte[] body, boolean isStrict) {
        var source = LogText.of(type, body, isStrict);
        if (type.toLowerCase(Locale.ROOT).startsWith("text/plain")) {
            return source.text()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .map(line -> new Log(() -> line, () -> ofLine(source.check(line))))
                    .toList();
        }
        var logs = new ArrayList<Log>();
        char[] chars = source.text().toCharArray();
        int from = 0;
        while (from < chars.length) {
            from = readJson(source, chars, from, isStrict, logs);
        }
        return Collections.unmodifiableList(logs);
    }

    /// Reads up to the end or a malformed log.
    ///
    /// @return where to go on
    private static int readJson(
            LogText source, char[] chars, int from, boolean isStrict, List<Log> logs) {
        int end = from;
        boolean isInList = false;
        try (var json = VALUES.createParser(chars, from, chars.length - from)) {
            for (var token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == (isInList ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
                    isInList = !isInList;
                    end = from + (int) json.currentLocation().getCharOffset();
                    continue;
                }
                int begin = from + (int) json.currentTokenLocation().getCharOffset();
                Object value = VALUES.readValue(json);
                end = from + (int) json.currentLocation().getCharOffset();
                logs.add(log(source, begin, Math.min(end, chars.length), value));
            }
            return chars.length;
        } catch (JacksonException e) {
            var text = source.text();
            var next = NEXT_OBJECT.matcher(text);
            int begin = skipBlanks(text, end);
            boolean hasNext = next.find(begin);
            if (isStrict
                    || isInList
                    || (logs.isEmpty() && !hasNext && !text.startsWith("{", begin))) {
                throw notJson("log " + (logs.size() + 1), e);
            }
            int to = hasNext ? next.end() : chars.length;
            var fault = notJson("a log", e);
            logs.add(
                    new Log(
                            () -> text.substring(begin, to).strip(),
                            () -> {
                                throw fault;
                            }));
            return to;
        }
    }

    private static int skipBlanks(String text, int from) {
        int at = Math.min(from, text.length());
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static Log log(LogText source, int begin, int end, @Nullable Object value) {
        Supplier<String> text = () -> source.text().substring(begin, end);
        return new Log(
                text,
                () -> {
                    if (source.isDamaged()) {
                        var _ = source.check(text.get());
                    }
                    return fields(value);
                });
    }

    private static TerraneException notJson(String which, JacksonException e) {
        return new TerraneException.Rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s is not JSON; send lines of text as Content-Type: text/plain: %s"
                        .formatted(which, e.getOriginalMessage()),
                e);
    }

    public static Map<String, Object> ofLine(String line) {
        var log = new LinkedHashMap<String, Object>();
        log.put(MESSAGE, line);
        return log;
    }

    @SuppressWarnings("unchecked") // Jackson's keys are texts
    public static Map<String, Object> fields(@Nullable Object json) {
        if (!(json instanceof Map<?, ?> map)) {
            throw LogValues.invalid("a log is a JSON object such as {\"message\": \"hello\"}");
        }
        return (Map<String, Object>) map;
    }
}
