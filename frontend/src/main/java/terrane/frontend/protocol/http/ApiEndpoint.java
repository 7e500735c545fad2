package terrane.frontend.protocol.http;

import terrane.core.TerraneException;

import java.io.IOException;
import java.util.function.BiConsumer;

/// An endpoint of another product's API, for users who have logged in. Its handler checks their
/// privileges.
///
/// @param methods such as `GET POST`
/// @param errors tells a failure as that product's clients expect it
public record ApiEndpoint(
        String methods,
        String path,
        Handler handler,
        BiConsumer<ApiCall, TerraneException> errors) {
    /// Answers a request.
    public interface Handler {
        /// @throws IOException if the body is malformed
        void answer(ApiCall call) throws IOException, InterruptedException;
    }

    /// With errors as those of `/v1/sql`.
    public ApiEndpoint(String methods, String path, Handler handler) {
        this(methods, path, handler, ApiCall::refuse);
    }
}
