package terrane.frontend.protocol.prometheus;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.promql.parse.PromParser;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Reads what Prometheus' clients send.
public final class PrometheusTarget {
    private PrometheusTarget() {}

    /// The two versions have different fields, so one input may hold both.
    public static void remoteWrite(byte[] input) {
        try {
            var _ = RemoteWrite.decodeFirst(input);
            var _ = RemoteWrite.decodeSecond(input);
        } catch (IOException e) {
            throw new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, "malformed", e);
        }
    }

    public static void promql(byte[] input) {
        var _ = PromParser.parse(new String(input, StandardCharsets.UTF_8), 0);
    }
}
