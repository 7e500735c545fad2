package terrane.core.http;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

/// Helidon only logs that it cannot listen, and its `start` returns as usual.
public final class HttpStart {
    private HttpStart() {}

    /// @param setting has the address
    /// @throws TerraneException.Rejected if the server does not run
    public static void check(boolean isRunning, Address bind, String setting) {
        if (!isRunning) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "cannot listen for HTTP at %s; end the process that has the port, or change %s",
                    bind,
                    setting);
        }
    }
}
