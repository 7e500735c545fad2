package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

class ObsoleteRowsTest {
    private static final long DAY = 86_400;

    /// Rows before day 10 have expired.
    private final ObsoleteRows obsolete =
            new ObsoleteRows(
                    new TableId(1),
                    new TableSchema(
                                    1,
                                    List.of(
                                            new Column(
                                                    1,
                                                    "ts",
                                                    ColumnType.TIMESTAMP_SECOND,
                                                    Column.Semantic.TIMESTAMP,
                                                    false)),
                                    MergeMode.LAST_ROW)
                            .withOptions(new TreeMap<>(Map.of(TableSchema.TTL, "30d"))),
                    Instant.ofEpochSecond(40 * DAY));

    private static Manifest.DataFile file(long offset, long fromDay, long toDay) {
        var at = new WalOffset(offset);
        return new Manifest.DataFile(
                "f" + offset, 1, 1, fromDay * DAY, toDay * DAY, at, at, 1, false);
    }

    @Test
    void newerFileKeepsItsExpiredRowsWhileAnOlderOneHasTheirTimes() {
        var older = file(1, 8, 15);
        var newer = file(2, 5, 11);
        assertThat(obsolete.pickExpired(List.of(newer))).containsExactly(newer);
        assertThat(obsolete.pickExpired(List.of(newer, older))).isEmpty();
        assertThat(obsolete.pickAnyExpired(List.of(newer, older))).containsExactly(older);
        assertThat(obsolete.pickAnyExpired(List.of(newer, file(1, 10, 15)))).contains(newer);

        var sieve = obsolete.sieve(List.of(older.times()));
        assertThat(LongStream.rangeClosed(5, 11).filter(day -> sieve.keeps(day * DAY)))
                .containsExactly(8L, 9L, 10L, 11L);
    }
}
