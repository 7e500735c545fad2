package terrane.query.result;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

import terrane.query.result.QueryResult.ResultColumn;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

class SpreadsheetTextTest {
    @Test
    void protectedTextIsRestored() {
        for (var text : List.of("", "'", "'tis", "=1", "'=1", "''-1", " +1", "\t", "\rx", "a=1")) {
            assertThat(SpreadsheetText.restore(SpreadsheetText.protect(text))).isEqualTo(text);
        }
    }

    @Test
    void csvProtectsTextsAndNamesButNoNumbers() {
        var result =
                new QueryResult(
                        List.of(
                                new ResultColumn("=name", "String"),
                                new ResultColumn("n", "Int64"),
                                new ResultColumn("v", "Float64")),
                        List.of(
                                List.of("=1+1", -1L, -0.5),
                                List.of("@a,b", 1L, 0.5),
                                List.of("\t-", 1L, 0.5),
                                List.of("a;=1", 1L, 0.5)));
        var out = new JsonBuffer();
        var writer =
                ResultFormat.CSV_WITH_NAMES.writer(
                        out,
                        new ResultFormat.Options(Optional.empty(), ArrowCompression.NONE, true));
        try (var allocator = new RootAllocator();
                var vectors = ResultVectors.of(result, allocator)) {
            writer.begin(0, vectors.getSchema());
            writer.add(vectors, true);
        }
        assertThat(writer.textFormat()).isEmpty();
        assertThat(new String(out.bytes(), 0, out.size(), StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "'=name,n,v",
                        "'=1+1,-1,-0.5",
                        "\"'@a,b\",1,0.5",
                        "\"'\t-\",1,0.5",
                        "\"a;=1\",1,0.5");
    }
}
