package terrane.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.ObjectMapper;

class RecordedReplyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    values | "json":{"a":[1,2]}              | 200 | {"a":[1,2],"b":0}    | true
                    values | "json":{"a":[1,2]}              | 200 | {"a":[1,3]}          | false
                    values | "json":{"a":[1,2]}              | 200 | {"a":[1,2,2]}        | false
                    values | "json":{"a":null}               | 200 | {}                   | false
                    values | "json":[18446744073709551615]   | 200 | [18446744073709551614] | false
                    values | "json":{"execution_time_ms":1}  | 200 | {"execution_time_ms":9} | true
                    values | "text":"OK"                     | 200 | ok                   | false
                    status | "text":""                       | 404 | no                   | false
                    fields | "json":[{"a":1,"b":null}]       | 200 | [{"a":7,"b":"x"}]    | true
                    fields | "json":[{"a":1}]                | 200 | [{"renamed":1}]      | false
                    fields | "json":[{"a":1}]                | 200 | [{"a":"1"}]          | false
                    fields | "text":"terrane_a{b=\\"1\\"} 1" | 200 | terrane_a{b="2"} 5   | true
                    fields | "text":"terrane_a{b=\\"1\\"} 1" | 200 | terrane_a{c="1"} 1   | false
                    fields | "text":"terrane_a 1"            | 200 | terrane_a_total 1    | false
                    error  | "json":{"error":"no (TRN-010)"} | 200 | other words, TRN-010 | true
                    error  | "json":{"error":"no (TRN-010)"} | 200 | no (TRN-011)         | false
                    """)
    void aReplyFitsOnlyIfOldProgramsCanReadIt(
            String comparison, String recorded, int status, String reply, boolean fits) {
        var entry = "{\"status\":200,\"compare\":\"%s\",%s}".formatted(comparison, recorded);

        var differences =
                new RecordedReply(new ObjectMapper().readTree(entry))
                        .differences(new RecordedReply.Actual(status, reply));

        assertThat(differences.isEmpty()).as("%s", differences).isEqualTo(fits);
    }
}
