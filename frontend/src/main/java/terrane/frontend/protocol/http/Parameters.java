package terrane.frontend.protocol.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;

import java.util.List;
import java.util.Optional;

/// Reads the query parameters and headers of requests.
final class Parameters {
    private static final int KEY_CHARS_MAX = 255;

    private Parameters() {}

    static Optional<String> query(ServerRequest request, String name) {
        var values = request.query().all(name, List::of);
        return values.isEmpty() || values.getFirst().isEmpty()
                ? Optional.empty()
                : Optional.of(values.getFirst());
    }

    /// The database of a write, by any of the parameters that clients use.
    static String database(ServerRequest request) {
        return query(request, "db").or(() -> query(request, "bucket")).orElse(TableName.SCHEMA);
    }

    /// The client's own key. A request that is repeated with it is carried out once.
    static Optional<String> idempotencyKey(ServerRequest request) {
        var key = request.headers().value(HeaderNames.create("Idempotency-Key"));
        if (key.filter(text -> text.isBlank() || text.length() > KEY_CHARS_MAX).isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "Idempotency-Key must have 1 to %d characters",
                    KEY_CHARS_MAX);
        }
        return key;
    }
}
