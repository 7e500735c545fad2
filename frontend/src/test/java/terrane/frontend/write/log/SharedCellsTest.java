package terrane.frontend.write.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.table.ColumnType;
import terrane.query.value.TypedValue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

class SharedCellsTest {
    private final SharedCells shared = new SharedCells();

    @Test
    void rowsKeepTheirValuesAndShareOnlyWhatIsStoredAlike() {
        var sorted = new TreeMap<>(Map.of("a", 1, "b", 2));
        var values =
                List.<Object>of(
                        "1",
                        1,
                        1L,
                        1.0,
                        0.0,
                        -0.0,
                        true,
                        List.of(),
                        Map.of(),
                        sorted,
                        sorted.descendingMap(),
                        List.of(sorted),
                        List.of(sorted.descendingMap()));

        for (var first : values) {
            for (var second : values) {
                var _ = shared.share(new LogRow("t").add("x", first));
                var row = new LogRow("t").add("x", second);

                int own = shared.share(row);

                var cell = row.cells().getFirst();
                assertThat(cell.column().type()).isEqualTo(LogValues.typeOf(second));
                assertThat(LogValues.text(cell.value())).isEqualTo(LogValues.text(second));
                assertThat(own == 0)
                        .isEqualTo(
                                first.equals(second)
                                        && LogValues.text(first).equals(LogValues.text(second)));
            }
        }
    }

    @Test
    void theAttributesOfAResourceAreConvertedOnce() {
        var attributes = Map.of("pod", "a");
        var time = LogRow.time("ts", ColumnType.TIMESTAMP_SECOND);
        var rows =
                Stream.of(attributes, attributes, Map.of("pod", "b"))
                        .map(each -> new LogRow("t").add(time, Instant.EPOCH).add("resource", each))
                        .toList();

        var converted = new LogBatch(Optional.empty(), rows).rows();

        assertThat(converted.get(1)[1]).isSameAs(converted.get(0)[1]);
        assertThat(((TypedValue.Bytes) converted.get(2)[1]).value())
                .asString()
                .isEqualTo("{\"pod\":\"b\"}");
    }
}
