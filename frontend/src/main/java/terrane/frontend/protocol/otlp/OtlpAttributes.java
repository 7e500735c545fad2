package terrane.frontend.protocol.otlp;

import com.google.protobuf.ByteString;

import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;

import org.jspecify.annotations.Nullable;

import terrane.frontend.write.log.LogValues;

import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Converts OpenTelemetry's attributes to what Jackson would make of them as JSON.
public final class OtlpAttributes {
    /// Stands for an id in JSON that is not hexadecimal, so that only its span or log is refused.
    static final ByteString MALFORMED_ID = ByteString.copyFromUtf8("this id was not hexadecimal");

    private OtlpAttributes() {}

    /// Leaves out those without a value.
    static Map<String, Object> of(List<KeyValue> attributes) {
        var map = new LinkedHashMap<String, Object>();
        for (var attribute : attributes) {
            value(attribute.getValue()).ifPresent(value -> map.put(attribute.getKey(), value));
        }
        return map;
    }

    static Optional<Object> value(AnyValue value) {
        return Optional.ofNullable(
                switch (value.getValueCase()) {
                    case STRING_VALUE -> value.getStringValue();
                    case BOOL_VALUE -> value.getBoolValue();
                    case INT_VALUE -> value.getIntValue();
                    case DOUBLE_VALUE -> value.getDoubleValue();
                    case BYTES_VALUE ->
                            Base64.getEncoder().encodeToString(value.getBytesValue().toByteArray());
                    case ARRAY_VALUE ->
                            value.getArrayValue().getValuesList().stream()
                                    .flatMap(item -> value(item).stream())
                                    .toList();
                    case KVLIST_VALUE -> of(value.getKvlistValue().getValuesList());
                    default -> null;
                });
    }

    public static String text(Object value) {
        return value instanceof String || value instanceof Long || value instanceof Boolean
                ? value.toString()
                : JsonMapper.shared().writeValueAsString(value);
    }

    /// The id of a trace or a span; null if there is none.
    static @Nullable String hex(ByteString id) {
        if (id.equals(MALFORMED_ID)) {
            throw LogValues.invalid("an id is not hexadecimal, as OTLP's JSON demands");
        }
        return id.isEmpty() ? null : HexFormat.of().formatHex(id.toByteArray());
    }

    static Instant time(long nanos) {
        return Instant.ofEpochSecond(0, nanos);
    }
}
