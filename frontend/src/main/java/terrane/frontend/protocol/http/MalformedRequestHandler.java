package terrane.frontend.protocol.http;

import io.helidon.http.DirectHandler.EventType;
import io.helidon.http.DirectHandler.TransportResponse;
import io.helidon.http.HeaderNames;
import io.helidon.http.ServerResponseHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.http.DirectHandlers;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;

import java.util.Optional;

/// Replies to requests that the HTTP server itself refuses, and says what is wrong with them.
final class MalformedRequestHandler {
    private MalformedRequestHandler() {}

    static DirectHandlers handlers() {
        var handlers = DirectHandlers.builder();
        for (var type : EventType.values()) {
            handlers.addHandler(
                    type, (_, of, status, headers, text) -> answer(of, status, headers, text));
        }
        return handlers.build();
    }

    private static TransportResponse answer(
            EventType type, Status status, ServerResponseHeaders headers, @Nullable String text) {
        boolean ours = status.code() >= 500;
        var code = ours ? ErrorCode.INTERNAL : ErrorCode.INVALID_ARGUMENT;
        var why = text == null || text.isBlank() ? status.reasonPhrase() : text;
        if (status.equals(Status.REQUEST_URI_TOO_LONG_414)) {
            why =
                    "its URL is longer than %d KiB; POST the parameters as a form"
                            .formatted(LargeReadSelector.REQUEST_LINE_BYTES_MAX >> 10);
        }
        var message = "the request was not carried out: %s (%s)".formatted(why, code.text());
        var word = ours ? "internal error" : "invalid";
        var failure =
                new HttpError(status.code(), ours ? 1003 : 1004, word, message, Optional.empty());
        headers.set(HeaderNames.CONTENT_TYPE, "application/json; charset=utf-8");
        return TransportResponse.builder()
                .status(status)
                .headers(headers)
                .keepAlive(type.keepAlive())
                .entity(SqlResponse.error(failure, 0))
                .build();
    }
}
