/// Prometheus' protocols: remote write, remote read and the HTTP API. Each metric is a logical
/// table.
@NullMarked
package terrane.frontend.prometheus;

import org.jspecify.annotations.NullMarked;
