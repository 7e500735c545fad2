package terrane.frontend.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import org.junit.jupiter.api.Test;

import terrane.core.TableId;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.SampleSink;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.write.MetricSamples;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/// Decodes requests that the library of Protocol Buffers has encoded.
class RemoteWriteTest {
    private static final Table PHYSICAL =
            new Table(
                    TableId.FIRST,
                    TableName.of("physical"),
                    MetricSamples.SCHEMA,
                    PartitionRule.SINGLE);

    /// @param fields a number, its value, the next number, and so on; grouped by their numbers
    private static ByteString message(Object... fields) {
        var message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < fields.length; i += 2) {
            var field = UnknownFieldSet.Field.newBuilder();
            switch (fields[i + 1]) {
                case String text -> field.addLengthDelimited(ByteString.copyFromUtf8(text));
                case ByteString bytes -> field.addLengthDelimited(bytes);
                case Double value -> field.addFixed64(Double.doubleToRawLongBits(value));
                default -> field.addVarint(((Number) fields[i + 1]).longValue());
            }
            message.mergeField((Integer) fields[i], field.build());
        }
        return message.build().toByteString();
    }

    private static ByteString label(String name, String value) {
        return message(1, name, 2, value);
    }

    private static ByteString sample(long time, double value) {
        return message(1, value, 2, time);
    }

    static List<String> rows(MetricSamples samples) {
        var ids = new HashMap<Integer, String>();
        samples.shapes().forEach(shape -> ids.put(ids.size(), shape.metric()));
        var rows = new ArrayList<String>();
        for (var batch : samples.rows(PHYSICAL, ids).batches()) {
            var times = (ColumnValues.Longs) batch.column(MetricTables.TIME_COLUMN).orElseThrow();
            var values =
                    (ColumnValues.Doubles) batch.column(MetricTables.VALUE_COLUMN).orElseThrow();
            for (int row = 0; row < batch.rowCount(); row++) {
                rows.add(
                        "%s%s %d %s"
                                .formatted(
                                        text(
                                                batch.column(MetricTables.DATA_ID_COLUMN)
                                                        .orElseThrow(),
                                                row),
                                        text(
                                                batch.column(MetricTables.LABELS_COLUMN)
                                                        .orElseThrow(),
                                                row),
                                        times.values()[row],
                                        values.isNull(row) ? "null" : values.values()[row]));
            }
        }
        return rows;
    }

    private static String text(ColumnValues column, int row) {
        var texts = (ColumnValues.Bytes) column;
        return new String(texts.dictionary()[texts.codes()[row]], StandardCharsets.UTF_8);
    }

    @Test
    void seriesHasOneTextHoweverItsLabelsAreSentAndAStaleMarkerIsNull() throws IOException {
        var name = label("__name__", "up");
        var sorted =
                message(1, name, 1, label("a", "1"), 1, label("b", "2"), 2, sample(-5, Double.NaN));
        var shuffled =
                message(
                        1,
                        label("b", "2"),
                        1,
                        label("c", ""),
                        1,
                        label("a", "1"),
                        1,
                        name,
                        2,
                        sample(7, SampleSink.ABSENT));
        assertThat(rows(RemoteWrite.decodeFirst(message(1, sorted, 1, shuffled).toByteArray())))
                .containsExactly(
                        "up{\"a\":\"1\",\"b\":\"2\"} -5 NaN", "up{\"a\":\"1\",\"b\":\"2\"} 7 null");
    }

    @Test
    void badSeriesAndNativeHistogramsAreCountedAndKeepNoOtherFromBeingWritten() throws IOException {
        var name = label("__name__", "up");
        var twice = message(1, name, 1, name, 2, sample(1, 1));
        var histogram = message(1, name, 4, message(1, 3));
        var good = message(1, name, 2, sample(Long.MAX_VALUE, 2), 2, sample(3, 3));
        var samples =
                RemoteWrite.decodeFirst(message(1, twice, 1, histogram, 1, good).toByteArray());
        assertThat(rows(samples)).containsExactly("up{} 3 3.0");
        assertThat(samples.refusedCount()).isEqualTo(3);
        assertThat(samples.reason()).contains("a label twice");
    }

    private static byte[] second(int lastSymbol) {
        var references = ByteString.copyFrom(new byte[] {1, 2, 3, (byte) lastSymbol});
        var series = message(1, references, 2, sample(1, 0.5), 5, message(1, 2, 3, 4));
        return message(4, "", 4, "__name__", 4, "up", 4, "job", 4, "é", 5, series).toByteArray();
    }

    @Test
    void secondVersionRefersToSymbolsThatMustExist() throws IOException {
        var samples = RemoteWrite.decodeSecond(second(4));
        assertThat(rows(samples)).containsExactly("up{\"job\":\"é\"} 1 0.5");
        assertThat(samples.metadata().toString()).contains("help=\"é\"", "type=\"gauge\"");
        assertThatThrownBy(() -> RemoteWrite.decodeSecond(second(5)))
                .hasMessageContaining("symbol 5 of 5");
    }
}
