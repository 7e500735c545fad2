package terrane.frontend.protocol.logs;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.write.log.LogValues;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reads the logs in the body of a request.
public final class LogBodies {
    /// The field that has a line of plain text.
    static final String MESSAGE = "message";

    private static final ObjectReader VALUES =
            JsonMapper.shared()
                    .readerFor(Object.class)
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private LogBodies() {}

    /// @param type the content type. JSON is a list of objects, or one object after the other
    public static List<Map<String, Object>> read(String type, byte[] body) {
        var logs = new ArrayList<Map<String, Object>>();
        if (type.startsWith("text/plain")) {
            new String(body, StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .forEach(line -> logs.add(ofLine(line)));
            return logs;
        }
        try (var json = VALUES.createParser(body)) {
            while (json.nextToken() != null) {
                Object value = VALUES.readValue(json);
                var items = value instanceof List<?> list ? list : Collections.singletonList(value);
                items.forEach(item -> logs.add(fields(item)));
            }
        } catch (JacksonException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "log %d is not JSON; send lines of text as Content-Type: text/plain: %s"
                            .formatted(logs.size() + 1, e.getOriginalMessage()),
                    e);
        }
        return logs;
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
