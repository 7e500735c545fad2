/// Imports the samples of a running Prometheus or VictoriaMetrics. Memory grows with the number of
/// metrics, not with that of series or samples. Every slice may be read and written twice.
@NullMarked
package terrane.cli.importing.history.metrics;

import org.jspecify.annotations.NullMarked;
