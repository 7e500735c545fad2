package terrane.frontend.protocol.otlp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtlpMetricsTest {
    @ParameterizedTest
    @CsvSource({
        "http.server.request.duration, s, histogram, http_server_request_duration_seconds",
        "system.network.io, By, counter, system_network_io_bytes_total",
        "requests.total, {request}, counter, requests_total",
        "total.bytes.sent, By, counter, bytes_sent_total",
        "cpu.utilization, 1, gauge, cpu_utilization_ratio",
        "errors, 1, counter, errors_total",
        "speed, m/s, gauge, speed_meters_per_second",
        "rate, {packet}/s, gauge, rate_per_second",
        "2xx..count, a b, unknown, _2xx_count_a_b",
    })
    void namesAreThoseOfPrometheus(String name, String unit, String type, String expected) {
        assertThat(OtlpNames.metricName(name, unit, type)).isEqualTo(expected);
    }
}
