package terrane.frontend.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.frontend.protocol.logs.LogBodies;
import terrane.frontend.write.log.LogBatch;
import terrane.frontend.write.log.LogRow;
import terrane.query.value.TypedValue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs pipelines, and converts their rows as a new table would get them.
class LogPipelineTest {
    /// A processor, a log, and the row without the time of arrival.
    private static final String PROCESSED =
            """
            dissect: {field: m, patterns: ['x%{a}', '%{a->} %{?b} %{+c/2} %{+c/1}']}
              {"m": "1   2 3 4"} => m=1   2 3 4 a=1 c=4 3
            regex: {field: 'm, r', pattern: '(?<level>[A-Z]+):(?P<n>\\d+)?'}
              {"m": "a WARN: b"} => m=a WARN: b r_level=WARN
            gsub: {field: m, pattern: '(\\d)\\.', replacement: '${1}-'}
              {"m": "1.2.x"} => m=1-2-x
            join: {field: m, separator: '-'}
              {"m": ["a", 1]} => m=a-1
            letter: {fields: [{key: m, rename_to: n}], method: capital}
              {"m": "éa b"} => m=éa b n=Éa b
            urlencoding: {field: m, method: decode}
              {"m": "a+b%20%C3%A9"} => m=a+b é
            csv: {field: m, target_fields: 'a, , c, d', trim: true}
              {"m": " 1,2,\\"x,\\"\\"y\\""} => m= 1,2,"x,""y" a=1 c=x,"y
            json_parse: {field: m}
              {"m": "{\\"a\\": {\\"b\\": 1, \\"c\\": [1.5]}}"} => m.a.b=1 m.a.c=[1.5]
            json_path: {field: m, json_path: '$.o[?(@.on)].id', result_index: 1}
              {"m": {"o": [{"id": 1, "on": true}, {"id": 2}, {"id": 4, "on": true}]}} => m=4
            simple_extract: {field: m, key: a.b}
              {"m": {"a": {"b": "x"}}} => m=x
            digest: {field: m}
              {"m": "ann 'x' [a] 10.0.0.1:80 7"} => m=ann 'x' [a] 10.0.0.1:80 7 m_digest=ann
            decolorize: {field: m}
              {"m": "\\u001b[32mok\\u001b[0m"} => m=ok
            select: {type: exclude, field: a}
              {"a": 1, "b": true, "c": null} => b=1
            epoch: {field: t, resolution: ms}
              {"t": "1500"} => t=1500
            epoch: {field: t, ignore_missing: true}
              {"a": 0.5} => a=0.5
            date: {field: t, formats: ['%F', '%d/%b/%Y:%T %z']}
              {"t": "01/Jan/1970:01:00:02 +0100"} => t=2000000000
            date: {field: t, formats: '%b %e %Y %H:%M:%S%.3f', timezone: Asia/Shanghai}
              {"t": "Jan  1 1970 08:00:00.5"} => t=500000000
            """;

    private static final String ACCESS =
            """
            processors:
              - dissect: {field: message, pattern: '%{time} %{status} %{size} %{path}'}
              - filter: {field: path, targets: [/HEALTH]}
              - epoch: {field: time, resolution: s}
            transform:
              - {field: 'time, ts', type: 'epoch, ms', index: timestamp}
              - {field: status, type: int32, tag: true}
              - {field: size, type: uint64, on_failure: ignore}
              - {field: path, type: string, index: fulltext}
            """;

    static Stream<String> processed() {
        return Stream.of(PROCESSED.split("\n(?=\\w)"));
    }

    private static List<LogRow> rows(String yaml, String type, String body) {
        var run =
                new LogPipeline.Run(
                        LogPipeline.parse(yaml),
                        Instant.EPOCH,
                        name -> LogPipeline.parse(name.equals("loop") ? yaml : ACCESS));
        return LogBodies.read(type, body.getBytes(StandardCharsets.UTF_8)).stream()
                .flatMap(log -> run.apply(log, "logs").stream())
                .toList();
    }

    private static List<String> shown(LogBatch batch) {
        var columns = batch.columns();
        return batch.rows().stream()
                .map(row ->
                        IntStream.range(0, row.length)
                                .filter(i -> !columns.get(i).name().equals(LogRow.TIME))
                                .mapToObj(i -> columns.get(i).name() + "=" + shown(row[i]))
                                .collect(Collectors.joining(" "))
                                .strip())
                .toList();
    }

    private static String shown(TypedValue value) {
        return switch (value) {
            case TypedValue.Null _ -> "null";
            case TypedValue.Whole(long whole) -> Long.toString(whole);
            case TypedValue.Real(double real) -> Double.toString(real);
            case TypedValue.Bytes(byte[] bytes) -> new String(bytes, StandardCharsets.UTF_8);
        };
    }

    private static LogBatch batch(List<LogRow> rows) {
        return new LogBatch(Optional.empty(), rows);
    }

    @ParameterizedTest
    @MethodSource("processed")
    void processorsChangeTheFields(String example) {
        var parts = example.strip().split("\n| => ", -1);
        assertThat(shown(batch(rows("processors: [{" + parts[0] + "}]", "", parts[1]))))
                .containsExactly(parts[2]);
    }

    @Test
    void transformsChooseTheColumnsUnlessTheVersionIsTwo() {
        var lines = "1 200 - /a\n2 200 5 /health\n3 404 7 /b c";
        var batch = batch(rows(ACCESS, "text/plain", lines));
        assertThat(shown(batch))
                .containsExactly(
                        "ts=1000 status=200 size=null path=/a",
                        "ts=3000 status=404 size=7 path=/b c");
        assertThat(batch.columns().get(1).semantic()).isEqualTo(Column.Semantic.TAG);
        assertThat(batch.columns().get(3).attributes()).containsKey(Column.FULLTEXT);
        assertThat(shown(batch(rows("version: 2\n" + ACCESS, "text/plain", lines))).getFirst())
                .endsWith("path=/a message=1 200 - /a");
        assertThatThrownBy(() -> rows(ACCESS, "text/plain", "1 ok 5 /a"))
                .hasMessageContaining("field 'status'");
    }

    @Test
    void dispatcherAndSuffixChooseTheTable() {
        var yaml =
                """
                dispatcher:
                  field: kind
                  rules:
                    - {value: http, table_suffix: web, pipeline: access}
                    - {value: again, table_suffix: x, pipeline: loop}
                table_suffix: _${app}
                """;
        var logs = "{\"kind\": \"http\", \"message\": \"1 2 3 /\"}\n[{\"app\": 7}, {}]";
        assertThat(rows(yaml, "", logs))
                .map(LogRow::table)
                .containsExactly("logs_web", "logs_7", "logs");
        assertThatThrownBy(() -> rows(yaml, "", "{\"kind\": \"again\"}"))
                .hasMessageContaining("too often");
    }

    @Test
    void newColumnTakesEveryValueAndAnExistingOneGetsSiblings() {
        var first =
                batch(
                        rows(
                                "version: 2",
                                "",
                                "{\"a\": 1, \"b\": 1, \"n\": 1} {\"A\": 0.5, \"b\": \"x\"}"));
        assertThat(shown(first)).containsExactly("a=1.0 b=1 n=1", "a=0.5 b=x n=null");
        var table = new TableSchema(1, first.columns(), MergeMode.APPEND);
        var second =
                new LogBatch(
                        Optional.of(table),
                        rows(
                                "version: 2",
                                "",
                                "{\"n\": \"7\"} {\"n\": 0.5} {\"n\": \"x\"} {\"n\": 1, \"N\": 2}"
                                        + " {\"\": 1}"));
        assertThat(shown(second))
                .containsExactly(
                        "n=7 n__float=null n__text=null",
                        "n=null n__float=0.5 n__text=null",
                        "n=null n__float=null n__text=x");
        assertThat(second.refused()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    processors: [{vrl: {source: .}}] | cannot run VRL
                    processors: [{date: {field: t, format: x}}] | line 1: unknown key 'format'
                    processors: [{date: {field: t, formats: '%Q'}}] | unknown part %Q
                    processors: [{regex: {field: t, pattern: '(a'}}] | invalid regular expression
                    processors: [{json_path: {field: t, json_path: '$..a'}}] | no path
                    transform: [{field: t, type: string, index: timestamp}] | cannot have index
                    transform: [{field: t, type: int8, default: 300}] | 300
                    transform: [{field: t, type: text}] | unknown type
                    a: [ | not valid YAML
                    """)
    void wrongPipelineIsRefused(String yaml, String reason) {
        assertThatThrownBy(() -> LogPipeline.parse(yaml))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining(reason);
    }
}
