/// Takes OpenTelemetry's metrics, logs and traces, and answers Jaeger's queries about the traces.
@NullMarked
package terrane.frontend.protocol.otlp;

import org.jspecify.annotations.NullMarked;
