/// Prometheus' protocols: remote write, remote read and the HTTP API. Each metric is a logical
/// table.
@NullMarked
package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.NullMarked;
