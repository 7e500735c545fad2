package terrane.engine.share;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.Memtable;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A file has the hosts 0 to 79 and a memtable 60 to 99, each with ten rows. Ten racks take turns.
class SeriesDivisionTest {
    private static final int HOST = 1;
    private static final int RACK = 2;
    private static final ColumnType TIME = ColumnType.TIMESTAMP_SECOND;
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(HOST, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(RACK, "rack", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(3, "ts", TIME, Column.Semantic.TIMESTAMP, false)),
                    MergeMode.LAST_ROW);
    private static final ScanRequest ALL =
            new ScanRequest(List.of(HOST, RACK, 3), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);

    private final SeriesSelector selector =
            SeriesSelector.of(SeriesRequest.of(ALL, SCHEMA), new FileCaches());
    private final MemtableSnapshot memtable = rows(60, 100);
    private final List<SeriesSlice.LocalFile> files = new ArrayList<>();

    @BeforeEach
    void flush(@TempDir Path folder) throws InterruptedException {
        try (var writer = new ParquetFlushWriter()) {
            for (var file : writer.write(rows(0, 80), SCHEMA, List.of(), folder.resolve("f"))) {
                files.add(new SeriesSlice.LocalFile(file.path(), file.named("f")));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 300, 999, 4", "1, 9999, 30, 4", "2, 240, 999, 5", "2, 1, 999, 10"})
    void eachSeriesIsInOneShareWithItsPartition(int tag, long rowsMax, long valuesMax, int shares)
            throws IOException {
        var division = division(tag);
        var file = files.getFirst();
        var sources =
                List.of(
                        selector.index(file.file().name(), file.path()).series(),
                        selector.series(memtable));

        assertThat(division.divide(rowsMax, valuesMax)).isEqualTo(shares);
        assertThat(division.rowCount()).isEqualTo(1_200);
        var values = new ArrayList<String>();
        int seriesCount = 0;
        for (int share = 0; share < shares; share++) {
            var ofShare = new HashSet<String>();
            for (var source : sources) {
                var wanted = division.wanted(share, share + 1).of(source);
                wanted.stream().forEach(series -> ofShare.add(value(source, tag, series)));
                seriesCount += wanted.cardinality();
            }
            values.addAll(ofShare);
        }
        assertThat(seriesCount).isEqualTo(120);
        assertThat(values).doesNotHaveDuplicates().hasSize(division.partitionCount());
    }

    @Test
    void sharesByLaterTagsAreScattered() throws IOException {
        for (int tag : new int[] {HOST, RACK}) {
            var division = division(tag);
            var _ = division.divide(240, Long.MAX_VALUE);

            assertThat(division.isScattered()).isEqualTo(tag == RACK);
        }
    }

    private SeriesDivision division(int tag) throws IOException {
        var division = new SeriesDivision(List.of(tag), selector);
        division.add(files.getFirst());
        division.add(memtable);
        return division;
    }

    private static String value(SeriesTable.View source, int tagId, int series) {
        var tag = source.tag(tagId).orElseThrow();
        return new String(tag.value(tag.codes()[series] - 1), StandardCharsets.UTF_8);
    }

    private static MemtableSnapshot rows(int firstHost, int endHost) {
        var memtable = new Memtable(SCHEMA);
        int[] hosts = IntStream.range(firstHost, endHost).toArray();
        for (long time = 0; time < 10; time++) {
            long[] times = new long[hosts.length];
            Arrays.fill(times, time);
            var columns =
                    List.of(
                            texts(HOST, hosts, "h%02d"::formatted),
                            texts(RACK, hosts, host -> "r" + host % 10),
                            new ColumnValues.Longs(3, TIME, Optional.empty(), times));
            var batch = new RowBatch(1, hosts.length, columns);
            memtable.append(
                    new WalOffset(time + 1), PackedBatch.read(RowBatchCodec.encode(batch, SCHEMA)));
        }
        return memtable.snapshot();
    }

    private static ColumnValues texts(int columnId, int[] hosts, IntFunction<String> text) {
        var values = IntStream.of(hosts).mapToObj(text).distinct().toList();
        return new ColumnValues.Bytes(
                columnId,
                ColumnType.STRING,
                Optional.empty(),
                values.stream()
                        .map(each -> each.getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new),
                IntStream.of(hosts).map(host -> values.indexOf(text.apply(host))).toArray());
    }
}
