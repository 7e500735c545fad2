package terrane.engine.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.table.ColumnType;
import terrane.core.tags.ValueList;
import terrane.engine.memtable.SeriesTable;

import java.nio.charset.StandardCharsets;
import java.util.List;

class SeriesSpansTest {
    @Test
    void filesAndMemtablesHashASeriesAlike() {
        byte[][] values = {
            "a".getBytes(StandardCharsets.UTF_8), "b".getBytes(StandardCharsets.UTF_8)
        };
        var series =
                new SeriesTable.View(
                        4,
                        List.of(
                                new SeriesTable.TagView(
                                        1,
                                        ColumnType.STRING,
                                        ValueList.of(values),
                                        new int[] {1, 2, 0, 0}),
                                new SeriesTable.TagView(
                                        2,
                                        ColumnType.STRING,
                                        ValueList.of(values),
                                        new int[] {2, 1, 1, 0})));

        long[] hashes = SeriesSpans.hashes(series);

        assertThat(hashes).doesNotHaveDuplicates().doesNotContain(0);
        for (int number = 0; number < hashes.length; number++) {
            assertThat(hashes[number]).isEqualTo(SeriesSpans.hash(series, number));
        }
    }

    @Test
    void oneSharedTimeOfOneSeriesIsFoundAlsoBehindTheEndOfTheTable() {
        for (int count = 1; count < 40; count++) {
            for (int shared = -1; shared < count; shared++) {
                var earlier = new SeriesSpans(count);
                var later = new SeriesSpans(count);
                for (int series = 0; series < count; series++) {
                    long hash = -1L - series; // all begin at the last place
                    earlier.add(hash, series, series + 10);
                    later.add(hash, series + (series == shared ? 10 : 11), series + 20);
                }
                assertThat(earlier.isSeparateFrom(later)).isEqualTo(shared < 0);
                assertThat(later.isSeparateFrom(earlier)).isEqualTo(shared < 0);
            }
        }
    }
}
