package terrane.cli.importing.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.cli.importing.table.LoadHistory.Position;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

class FileSenderTest {
    private static final long BAD_ROW = -1;
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_SECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false),
                            new Column(2, "note", ColumnType.STRING, Column.Semantic.FIELD, true)),
                    MergeMode.APPEND);

    /// A table in append mode and the state file. The process dies at one step, for good.
    private static final class Target implements FileSender.Destination {
        final List<Long> rows = new ArrayList<>();
        final Set<Long> keys = new HashSet<>();
        Position saved = Position.start(Instant.EPOCH);
        int stepsLeft = Integer.MAX_VALUE;

        private void step() {
            if (stepsLeft-- <= 0) {
                throw TerraneException.uncertain(ErrorCode.UNREACHABLE, "killed");
            }
        }

        @Override
        public void save(Position position) {
            step();
            saved = position;
        }

        @Override
        public void write(Position position, long firstRow, byte[] body) {
            step();
            var in = new ByteReader(body);
            TableSchema.decode(in);
            var times = RowBatchCodec.decode(in.bytes()).column(1).orElseThrow();
            if (keys.add(firstRow)) {
                Arrays.stream(((ColumnValues.Longs) times).values()).forEach(rows::add);
            }
            step();
        }

        @Override
        public void progress(long readBytes, long written) {}

        boolean send(List<Long> file, int batchRows) throws InterruptedException {
            return new FileSender(SCHEMA, saved, this).send(new Rows(file, batchRows), "v");
        }
    }

    private static final class Rows implements RowFile.Batches {
        private final List<Long> times;
        private final int batchRows;
        private int at;

        Rows(List<Long> times, int batchRows) {
            this.times = times;
            this.batchRows = batchRows;
        }

        @Override
        public Optional<RowBatch> next() {
            var batch = new RowBatchBuilder(1);
            for (; at < times.size() && batch.rowCount() < batchRows; at++) {
                long time = times.get(at);
                if (time == BAD_ROW) {
                    throw TerraneException.rejected(ErrorCode.TYPE_MISMATCH, "bad row");
                }
                batch.addRow();
                batch.column(1, ColumnType.TIMESTAMP_SECOND).put(time);
                batch.column(2, ColumnType.STRING).put("note " + time % 3);
            }
            return batch.rowCount() == 0 ? Optional.empty() : Optional.of(batch.build());
        }

        @Override
        public long readBytes() {
            return at;
        }

        @Override
        public List<String> remarks() {
            return List.of();
        }

        @Override
        public long badRows() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private static List<Long> file(int rows) {
        return new ArrayList<>(LongStream.range(0, rows).boxed().toList());
    }

    @Test
    void everyRowArrivesOnceAndInOrderAfterTwoDeathsAtAnySteps() throws Exception {
        for (int first = 0; first < 12; first++) {
            for (int second = 0; second < 6; second++) {
                var target = new Target();
                target.stepsLeft = first;
                assertThatThrownBy(() -> target.send(file(50), 7)).hasMessage("killed");
                target.stepsLeft = second;
                assertThatThrownBy(() -> target.send(file(50), 3)).hasMessage("killed");
                target.stepsLeft = Integer.MAX_VALUE;

                assertThat(target.send(file(50), 11)).isTrue();
                assertThat(target.rows).as("steps %d, %d", first, second).isEqualTo(file(50));
            }
        }
    }

    @Test
    void fileThatIsMendedOrHasGrownContinues() throws Exception {
        var target = new Target();
        var damaged = file(20);
        damaged.set(17, BAD_ROW);
        assertThatThrownBy(() -> target.send(damaged, 5)).hasMessage("bad row");
        assertThat(target.saved.acknowledged()).isEqualTo(15);

        assertThat(target.send(file(22), 5)).isTrue();
        assertThat(target.send(file(31), 5)).isTrue();
        assertThat(target.rows).isEqualTo(file(31));
    }

    @Test
    void changeInRowsThatMayHaveBeenWrittenStopsBeforeAnythingIsSent() throws Exception {
        var target = new Target();
        target.stepsLeft = 5;
        assertThatThrownBy(() -> target.send(file(20), 5)).hasMessage("killed");
        target.stepsLeft = 0;

        for (int row = 0; row < 10; row++) {
            var changed = file(20);
            changed.set(row, 99L);
            assertThat(target.send(changed, 5)).isFalse();
        }
        var swapped = file(20);
        swapped.set(0, swapped.set(1, 0L));
        assertThat(target.send(swapped, 5)).isFalse();
        assertThat(target.send(file(8), 5)).isFalse();
    }
}
