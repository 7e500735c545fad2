package terrane.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.mask.Masks;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;
import terrane.engine.parquet.FileColumn;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SortedSource;
import terrane.engine.series.SourcePages;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

class PageFilterTest {
    private static final int ROWS = 1_500;
    private static final int WHOLE = 2;
    private static final int REAL = 3;
    private static final int ABSENT = 4;
    private static final int UNSIGNED = 5;
    private static final List<Column> COLUMNS =
            List.of(
                    new Column(
                            1, "ts", ColumnType.TIMESTAMP_SECOND, Column.Semantic.TIMESTAMP, false),
                    new Column(WHOLE, "a", ColumnType.INT64, Column.Semantic.FIELD, true),
                    new Column(REAL, "d", ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                    new Column(ABSENT, "n", ColumnType.INT64, Column.Semantic.FIELD, true),
                    new Column(UNSIGNED, "u", ColumnType.UINT64, Column.Semantic.FIELD, true));
    private static final double[] REALS = {
        Double.NEGATIVE_INFINITY, -1.5, -0.0, 0.0, 2.5, Double.POSITIVE_INFINITY, Double.NaN
    };

    private final Random random = new Random(1);
    private final PageFilterBuilder builder =
            new PageFilterBuilder(
                    new SeriesRequest(
                            new TableSchema(1, COLUMNS, MergeMode.APPEND),
                            COLUMNS,
                            List.of(),
                            List.of()));

    private long[] wholes = new long[0];
    private double[] reals = new double[0];
    private Map<Integer, ValuePage> pages = Map.of();

    /// @param value by row; empty for null
    private record Condition(RowExpr expression, IntFunction<Optional<Boolean>> value) {}

    @Test
    void findsTheRowsInWhichAConditionIsTrue() throws IOException {
        for (int round = 0; round < 2_000; round++) {
            fill();
            var condition = condition(3);
            var filter = builder.build(condition.expression()).orElseThrow();
            for (int call = 0; call < 2; call++) {
                int from = random.nextInt(ROWS);
                int to = random.nextInt(from + 1, ROWS + 1);

                long[] mask = filter.find(new SourcePages(new Source(), COLUMNS), from, to);

                int[] found = new int[ROWS];
                assertThat(Arrays.copyOf(found, Masks.places(mask, to - from, from, found)))
                        .as("%s in round %d", condition.expression(), round)
                        .isEqualTo(
                                IntStream.range(from, to)
                                        .filter(row -> condition.value().apply(row).orElse(false))
                                        .toArray());
            }
        }
    }

    @Test
    void leavesAllElseToTheExpressions() {
        var whole = new RowExpr.Stored(WHOLE);
        var one = new RowExpr.WholeValue(1);
        var others =
                List.of(
                        Operation.LESS.of(whole, new RowExpr.Stored(ABSENT)),
                        Operation.LESS.of(whole, new RowExpr.RealValue(1)),
                        Operation.LESS.of(new RowExpr.Stored(UNSIGNED), one),
                        Operation.LESS.of(new RowExpr.Stored(1), one),
                        Operation.EQUAL.of(whole, new RowExpr.NullValue(false)),
                        Operation.EQUAL.of(Operation.ADD.of(whole, one), one));
        for (var other : others) {
            assertThat(builder.build(Operation.OR.of(Operation.LESS.of(whole, one), other)))
                    .isEmpty();
        }
    }

    /// Integers of every width, also at both ends of their range.
    private void fill() {
        long width = new long[] {3, 128, 129, 256, 60_000, 1L << 31, 1L << 50}[random.nextInt(7)];
        long least =
                new long[] {Long.MIN_VALUE, -100, Long.MAX_VALUE - width + 1}[random.nextInt(3)];
        wholes = random.longs(ROWS, 0, width).map(value -> least + value).toArray();
        if (random.nextBoolean()) {
            Arrays.sort(wholes);
        }
        reals = random.ints(ROWS, 0, REALS.length).mapToDouble(i -> REALS[i]).toArray();
        long[] valid = random.longs(Masks.words(ROWS)).toArray();
        pages =
                Map.of(
                        WHOLE, ValuePage.of(0, ROWS, random.nextBoolean() ? valid : null, wholes),
                        REAL, ValuePage.of(0, ROWS, random.nextBoolean() ? valid : null, reals));
    }

    private Condition condition(int depth) {
        int kind = depth == 0 ? 0 : random.nextInt(4);
        if (kind == 0) {
            return leaf();
        }
        var first = condition(depth - 1);
        if (kind == 1) {
            return new Condition(
                    Operation.NOT.of(first.expression()),
                    row -> first.value().apply(row).map(v -> !v));
        }
        var second = condition(depth - 1);
        var decisive = Optional.of(kind == 2);
        return new Condition(
                (kind == 2 ? Operation.OR : Operation.AND)
                        .of(first.expression(), second.expression()),
                row -> {
                    var one = first.value().apply(row);
                    var other = second.value().apply(row);
                    return one.equals(decisive) || other.equals(decisive)
                            ? decisive
                            : one.flatMap(_ -> other);
                });
    }

    private Condition leaf() {
        int id = random.nextInt(WHOLE, ABSENT + 1);
        var field = new RowExpr.Stored(id);
        int like = random.nextInt(ROWS);
        RowExpr constant =
                id == REAL
                        ? new RowExpr.RealValue(reals[like])
                        : new RowExpr.WholeValue(wholes[like]);
        IntFunction<Optional<Integer>> order =
                row ->
                        Optional.ofNullable(pages.get(id))
                                .filter(page -> !page.isNull(row))
                                .map(_ ->
                                        id == REAL
                                                ? Double.compare(
                                                        reals[row] + 0.0, reals[like] + 0.0)
                                                : Long.compare(wholes[row], wholes[like]));
        return switch (random.nextInt(4)) {
            case 0 ->
                    new Condition(
                            Operation.IS_NULL.of(field),
                            row -> Optional.of(order.apply(row).isEmpty()));
            case 1 ->
                    new Condition(
                            Operation.LESS.of(field, constant),
                            row -> order.apply(row).map(o -> o < 0));
            case 2 ->
                    new Condition(
                            Operation.LESS.of(constant, field),
                            row -> order.apply(row).map(o -> o > 0));
            default ->
                    new Condition(
                            Operation.EQUAL.of(constant, field),
                            row -> order.apply(row).map(o -> o == 0));
        };
    }

    /// One series in one page.
    private final class Source implements SortedSource {
        @Override
        public ColumnValues.Bytes texts(Column column, int from, int to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public SeriesTable.View series() {
            return new SeriesTable.View(1, List.of());
        }

        @Override
        public int firstRow(int series) {
            return 0;
        }

        @Override
        public int endRow(int series) {
            return ROWS;
        }

        @Override
        public boolean isPlain(int series) {
            return true;
        }

        @Override
        public int state(int row) {
            return FileColumn.ORDINARY;
        }

        @Override
        public boolean hasColumn(int columnId) {
            return pages.containsKey(columnId);
        }

        @Override
        public TimePage times(int row) {
            return TimePage.of(0, ROWS, new long[ROWS]);
        }

        @Override
        public ValuePage values(int columnId, int row) {
            return Optional.ofNullable(pages.get(columnId)).orElseThrow();
        }

        @Override
        public void close() {}
    }
}
