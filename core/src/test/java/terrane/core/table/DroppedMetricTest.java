package terrane.core.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.TableId;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class DroppedMetricTest {
    private static final TableId TABLE = new TableId(1024);

    private TableSchema schema = new TableSchema(1, List.of(), MergeMode.LAST_ROW);

    private void drop(String dataId, long millis) {
        var options = new TreeMap<>(schema.options());
        for (var change : new DroppedMetric(dataId, TABLE, millis).addTo(schema)) {
            var set = (TableAlteration.SetOption) change;
            options.compute(set.option(), (_, _) -> set.value().orElse(null));
        }
        schema = schema.withOptions(options);
    }

    @Test
    void optionKeepsItsFormAndCountsOnlyForItsTable() {
        drop("3fa9c2d1:a@b", 5);
        assertThat(schema.options()).isEqualTo(Map.of("dropped_metric.3fa9c2d1:a@b", "1024@5"));
        assertThat(schema.writtenOptions()).isEmpty();
        assertThat(DroppedMetric.of(TABLE, schema)).containsOnlyKeys("3fa9c2d1:a@b");
        assertThat(DroppedMetric.of(TABLE.next(), schema)).isEmpty();
    }

    @Test
    void oldestDropsAreForgotten() {
        var name = "m".repeat(250);
        for (int i = 0; i < 300; i++) {
            drop(i + name, i);
        }
        assertThat(DroppedMetric.of(TABLE, schema))
                .hasSizeBetween(150, 200)
                .containsKey(299 + name)
                .doesNotContainKey(0 + name);
    }
}
