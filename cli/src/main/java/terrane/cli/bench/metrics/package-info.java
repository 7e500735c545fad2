/// `terrane bench metrics`: a fleet of machines as Prometheus sees it, written by remote write and
/// read by PromQL. It needs nothing else of a server, so it also measures other databases.
@NullMarked
package terrane.cli.bench.metrics;

import org.jspecify.annotations.NullMarked;
