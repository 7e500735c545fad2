package terrane.frontend.job.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TerraneException;
import terrane.query.promql.Labels;

import java.util.Map;

class AlertTemplateTest {
    private static final TemplateFunctions FUNCTIONS =
            new TemplateFunctions(promql -> Map.of(Labels.of(Map.of("asked", promql)), 3.0));

    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            textBlock =
                    """
                    {{ $labels.host }} has {{ $value }}{{ .Labels.no }} => a.b:80 has 1234.5
                    {{ $labels }} => map[host:a.b:80 job:node]
                    {{ $value | humanize }} {{ humanize1024 $value }} {{ 0.002 | humanize }}\
                     => 1.234k 1.206ki 2m
                    {{ .Value | humanizeDuration }} {{ humanizeDuration 0.25 }} => 20m 34s 250ms
                    {{ humanizePercentage 0.12345 }} {{ humanizeTimestamp 60 }}\
                     => 12.35% 1970-01-01 00:01:00 +0000 UTC
                    {{ printf "%.2f %5s %.3g%%" $value "x" $value }} => 1234.50     x 1.23e+03%
                    {{ $labels.host | stripPort | toUpper }} {{ stripDomain $labels.host }}\
                     => A.B a:80
                    {{ reReplaceAll "(.*):.*" "${1}!" (index $labels "host") }} => a.b!
                    {{ if gt $value 2000.0 }}a{{ else if eq $labels.job "x" "node" }}b{{ else\
                     }}c{{ end }} => b
                    {{ with printf "up{j='%s'}" $labels.job | query }}{{ . | first | label\
                     "asked" }}{{ end }} => up{j='node'}
                    {{ range query "x" }}{{ .Value }}{{ end }} {{ (query "y" |\
                     first).Labels.asked }} => 3 y
                    a {{- range $k, $v := $labels -}} {{ $k }};{{ end }}{{/* no */}} => ahost;job;
                    {{ humanize "x" }}\
                     => <error expanding template: in a template: 'x' is no number>
                    """)
    void expandsAsPrometheusDoes(String template, String expected) throws InterruptedException {
        var labels = Map.of("host", "a.b:80", "job", "node");
        assertThat(new AlertTemplate(template).expand(labels, 1234.5, FUNCTIONS))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{ $label.a }}",
                "{{ 1 | nothing }}",
                "{{ if 1 }}",
                "{{ end }}",
                "{{ (1 }}",
                "{{ a",
                "{{ 1 2 }}"
            })
    void wrongTemplateIsRefused(String template) {
        assertThatThrownBy(() -> new AlertTemplate(template))
                .isInstanceOf(TerraneException.Rejected.class);
    }
}
