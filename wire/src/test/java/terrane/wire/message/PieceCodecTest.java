package terrane.wire.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.scan.MathFunction;
import terrane.core.scan.Percentile;
import terrane.core.scan.Periods;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.ColumnType;
import terrane.core.time.CalendarField;
import terrane.core.time.CalendarSpans;
import terrane.core.time.CalendarZone;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

class PieceCodecTest {
    @Test
    void constantsKeepThePlacesByWhichTheyAreSent() {
        assertThat(Arrays.toString(RowExpr.Operation.values()))
                .startsWith(
                        "[ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER, ABS, FLOOR, CEIL, ROUND,"
                            + " TO_REAL, TO_WHOLE, LESS, EQUAL, AND, OR, NOT, IS_NULL, IF, SQRT");
        assertThat(Arrays.toString(MathFunction.values()))
                .startsWith(
                        "[LOG, LOG10, LOG2, EXP, CBRT, SIN, COS, TAN, ASIN, ACOS, ATAN, SINH, COSH,"
                                + " TANH, POW, ATAN2");
        assertThat(Arrays.toString(RowExpr.TextRelation.values()))
                .startsWith("[EQUAL, LESS, GREATER, LIKE, HAS_TERM, LOWER_LIKE");
        assertThat(Arrays.toString(PieceRequest.Reduction.values()))
                .startsWith(
                        "[COUNT, SUM, MIN, MAX, SPREAD, AT_MIN, AT_MAX, RANKS, DISTINCT_SKETCH,"
                                + " QUANTILE_SKETCH");
    }

    @Test
    void bytesOfLabelsNeverChange() {
        var top = new PieceRequest.Shape.Top(List.of(), 7, PieceRequest.Ties.RANK);
        var label = new RowExpr.Label("a");
        var test = new RowExpr.LabelTest(label, RowExpr.TextRelation.LIKE, List.of("%"));
        var rows = new ScanRequest(List.of(1), new TimeRange(0, 9), List.of(), 1);
        var windows =
                new Windows(
                        Windows.SERIES_TAGS,
                        List.of(label, test),
                        List.of(),
                        true,
                        List.of("a", "b"),
                        Optional.empty());
        var piece =
                new PieceRequest(
                                rows,
                                List.of(),
                                new PieceRequest.Shape.TopOfGroups(
                                        List.of(3), Optional.empty(), top, List.of("c")))
                        .withWindows(windows);
        var some =
                (RegionRequest.Compute) new RandomMessages(1).message(RegionRequest.Compute.class);
        var request =
                new RegionRequest.Compute(
                        some.region(), some.epoch(), some.leader(), List.of(piece));
        var out = new ByteWriter();
        MessageCodec.encode(out, request);

        assertThat(HexFormat.of().formatHex(out.toBytes()))
                .endsWith("0a020304020901610a01610301012500010201610162" + "0c010300000701010163");
        assertThat(MessageCodec.decode(new ByteReader(out.toBytes()))).isEqualTo(request);
    }

    @Test
    void bytesOfBucketsNeverChange() {
        var rows = new ScanRequest(List.of(1), new TimeRange(0, 9), List.of(), 1);
        var buckets =
                new WindowBuckets(new PieceRequest.TimeSpans(60, 5, 0), WindowBuckets.Kept.LAST);
        var windows =
                new Windows(
                        List.of(1), List.of(), List.of(), true, List.of(), Optional.of(buckets));
        var piece = new PieceRequest(rows, List.of(), new PieceRequest.Shape.Filtered());
        var some =
                (RegionRequest.Compute) new RandomMessages(1).message(RegionRequest.Compute.class);
        var request =
                new RegionRequest.Compute(
                        some.region(),
                        some.epoch(),
                        some.leader(),
                        List.of(piece.withWindows(windows), piece.refusable()));
        var out = new ByteWriter();
        MessageCodec.encode(out, request);

        assertThat(Arrays.toString(WindowBuckets.Kept.values())).startsWith("[ALL, FIRST, LAST");
        assertThat(HexFormat.of().formatHex(out.toBytes()))
                .endsWith("0d010100000100780a000203" + "010100120001000e03");
        assertThat(MessageCodec.decode(new ByteReader(out.toBytes()))).isEqualTo(request);
    }

    @Test
    void bytesOfWindowsAndTiesNeverChange() {
        var rows = new ScanRequest(List.of(1), new TimeRange(0, 9), List.of(), 1);
        var frame = new Windows.Frame(true, -5, Long.MAX_VALUE);
        var sum =
                new Windows.Function(
                        Windows.Kind.SUM, new RowExpr.Stored(3), frame, ColumnType.INT64);
        var windows =
                new Windows(List.of(1), List.of(new RowExpr.WholeValue(1)), List.of(sum), true);
        var key = new PieceRequest.SortKey(new RowExpr.Stored(Windows.columnId(0)), true, false);
        var ranks = new PieceRequest.Shape.Top(List.of(key), 2, PieceRequest.Ties.RANK);
        var dense = new PieceRequest.Shape.Top(List.of(), 3, PieceRequest.Ties.DENSE_RANK);
        var some =
                (RegionRequest.Compute) new RandomMessages(1).message(RegionRequest.Compute.class);
        var request =
                new RegionRequest.Compute(
                        some.region(),
                        some.epoch(),
                        some.leader(),
                        List.of(
                                new PieceRequest(rows, List.of(), ranks).withWindows(windows),
                                new PieceRequest(
                                        rows,
                                        List.of(),
                                        new PieceRequest.Shape.TopOfGroups(List.of(1), dense))));
        var out = new ByteWriter();
        MessageCodec.encode(out, request);

        assertThat(HexFormat.of().formatHex(out.toBytes()))
                .endsWith(
                        "0201010012000100050101010802010504030109feffffffffffffffff0107"
                                + "0106010480808080040100020101010012000100070101000302");
        assertThat(MessageCodec.decode(new ByteReader(out.toBytes()))).isEqualTo(request);
        assertThat(Arrays.toString(Windows.Kind.values()))
                .startsWith(
                        "[FIRST, LAST, FIRST_PRESENT, LAST_PRESENT, COUNT, SUM, MIN, MAX, SPREAD");
    }

    @Test
    void bytesOfPercentilesOfWindowsNeverChange() {
        var rows = new ScanRequest(List.of(1), new TimeRange(0, 9), List.of(), 1);
        var median =
                Windows.Function.of(
                        new Percentile(Percentile.Method.DISCRETE, 0.5, "0.5"),
                        new RowExpr.Stored(3),
                        new Windows.Frame(false, -5, 0));
        var piece =
                new PieceRequest(rows, List.of(), new PieceRequest.Shape.Filtered())
                        .withWindows(new Windows(List.of(1), List.of(), List.of(median), true));
        var some =
                (RegionRequest.Compute) new RandomMessages(1).message(RegionRequest.Compute.class);
        var request =
                new RegionRequest.Compute(
                        some.region(), some.epoch(), some.leader(), List.of(piece));
        var out = new ByteWriter();
        MessageCodec.encode(out, request);

        assertThat(HexFormat.of().formatHex(out.toBytes()))
                .endsWith("05010100010904030009000d03000000000000e03f03302e350103");
        assertThat(MessageCodec.decode(new ByteReader(out.toBytes()))).isEqualTo(request);
        assertThat(Arrays.toString(Percentile.Method.values()))
                .startsWith("[CONTINUOUS, FLOAT, CENTERED, DISCRETE");
    }

    @Test
    void bytesOfFirstRowsOfSpansNeverChange() {
        var rows = new ScanRequest(List.of(1), new TimeRange(0, 9), List.of(), 1);
        var spans = Optional.of(new PieceRequest.TimeSpans(6, 2, -1));
        var pieces =
                Stream.of(PieceRequest.Ties.ANY, PieceRequest.Ties.RANK)
                        .map(ties -> new PieceRequest.Shape.Top(List.of(), 3, ties))
                        .map(top -> new PieceRequest.Shape.TopOfGroups(List.of(7), spans, top))
                        .map(shape -> new PieceRequest(rows, List.of(), shape))
                        .toList();
        var some =
                (RegionRequest.Compute) new RandomMessages(1).message(RegionRequest.Compute.class);
        var request = new RegionRequest.Compute(some.region(), some.epoch(), some.leader(), pieces);
        var out = new ByteWriter();
        MessageCodec.encode(out, request);

        assertThat(HexFormat.of().formatHex(out.toBytes()))
                .endsWith("0201010012000100080c04010107000301010012000100090c04010107000301");
        assertThat(MessageCodec.decode(new ByteReader(out.toBytes()))).isEqualTo(request);
    }

    @Test
    void bytesOfTextFunctionsNeverChange() {
        checkFilters(
                "020b0703060501012503",
                new RowExpr.TextLength(7),
                new RowExpr.TextTest(6, RowExpr.TextRelation.LOWER_LIKE, List.of("%")));
    }

    @Test
    void bytesOfMathCallsAndDrawsNeverChange() {
        checkFilters(
                "020c030104070d0603",
                new RowExpr.MathCall(MathFunction.EXP, List.of(new RowExpr.Stored(7))),
                new RowExpr.Draw(6));
    }

    @Test
    void bytesAndHashesOfLookupsNeverChange() {
        long ofText = RowExpr.Lookup.hash(0, false, RowExpr.Lookup.number(new byte[] {'a'}));
        var hashes = List.of(RowExpr.Lookup.hash(ofText, true, 0));
        checkFilters(
                "010e0204070406010168e2d8373149b39601050000000000000003",
                new RowExpr.Lookup(
                        List.of(new RowExpr.Stored(7), new RowExpr.Stored(6)),
                        true,
                        hashes,
                        List.of(5L)));
    }

    @Test
    void bytesOfPeriodsNeverChange() {
        var bounds = new TreeMap<Long, long[]>();
        bounds.put(-2L, new long[] {Long.MIN_VALUE, 5, Long.MAX_VALUE});
        bounds.put(3L, new long[0]);
        var period = new RowExpr.Period(List.of(new RowExpr.Stored(7)), 6, Periods.of(bounds));
        String bytes =
                "0f0104070602feffffffffffffff03ffffffffffffffffff01f5ffffffffffffffff01"
                        + "f4ffffffffffffffff01030000000000000000";
        checkFilters(bytes + "03", period);
        var nearest =
                new PieceRequest.Shape.TopOfGroups(
                        List.of(7), new PieceRequest.Shape.Top(List.of(), 1));
        checkPiece(bytes + "0401070001", List.of(), nearest.withComputed(List.of(period)));
    }

    @Test
    void bytesOfCalendarsNeverChange() {
        var zone = new CalendarZone("CET", -2);
        var hour = new RowExpr.Calendar(CalendarField.HOUR, new RowExpr.Stored(6), 1, zone);
        String bytes = "01100304060203434554" + "03";
        checkFilters(bytes + "03", hour);
        var first =
                new PieceRequest.Shape.TopOfGroups(
                        List.of(7), new PieceRequest.Shape.Top(List.of(), 1));
        checkPiece("10" + bytes + "0401070001", List.of(), first.withComputed(List.of(hour)));
        var days =
                new WindowBuckets(
                        new CalendarSpans(CalendarField.DATE, 1, zone), WindowBuckets.Kept.LAST);
        var windows =
                new Windows(List.of(1), List.of(), List.of(), true, List.of(), Optional.of(days));
        checkPiece(
                "0005020343455403" + "0203",
                piece(List.of(), new PieceRequest.Shape.Filtered()).withWindows(windows));
        assertThat(Arrays.toString(CalendarField.values()))
                .startsWith(
                        "[OFFSET, SECOND, MINUTE, HOUR, MINUTE_OF_DAY, "
                                + "DATE, ISODOW, DAY, DAY_OF_YEAR, WEEK,"
                                + " MONTH, YEAR, ISOYEAR, WEEK_START, MONTH_START, QUARTER_START,"
                                + " YEAR_START");
    }

    @Test
    void bytesOfSortedWindowsNeverChange() {
        var sorting =
                new Windows.Sorting(
                        List.of(new RowExpr.Stored(5)),
                        List.of(new PieceRequest.SortKey(new RowExpr.Stored(6), true, false)));
        var function =
                Windows.Function.ofPairs(
                        new RowExpr.Stored(7),
                        new RowExpr.Stored(8),
                        new Windows.Frame(true, 0, 1));
        var windows = new Windows(List.of(1), List.of(), List.of(function.with(sorting)), true);

        checkPiece(
                "ff" + "010405" + "0104060100" + "0a0407" + "010002" + "0d" + "0408" + "0103",
                piece(List.of(), new PieceRequest.Shape.Filtered()).withWindows(windows));
    }

    @Test
    void bytesOfLabelColumnsNeverChange() {
        var rows = piece(List.of(), new PieceRequest.Shape.Filtered());
        checkPiece("11020161026263" + "0e03", rows.refusable().withLabels(List.of("a", "bc")));
    }

    private static void checkFilters(String lastBytes, RowExpr... filters) {
        checkPiece(lastBytes, List.of(filters), new PieceRequest.Shape.Filtered());
    }

    private static void checkPiece(
            String lastBytes, List<RowExpr> filters, PieceRequest.Shape shape) {
        checkPiece(lastBytes, piece(filters, shape));
    }

    private static PieceRequest piece(List<RowExpr> filters, PieceRequest.Shape shape) {
        var rows = new ScanRequest(List.of(1), new TimeRange(0, 9), List.of(), 1);
        return new PieceRequest(rows, filters, shape);
    }

    private static void checkPiece(String lastBytes, PieceRequest piece) {
        var some =
                (RegionRequest.Compute) new RandomMessages(1).message(RegionRequest.Compute.class);
        var request =
                new RegionRequest.Compute(
                        some.region(), some.epoch(), some.leader(), List.of(piece));
        var out = new ByteWriter();
        MessageCodec.encode(out, request);

        assertThat(HexFormat.of().formatHex(out.toBytes())).endsWith(lastBytes);
        assertThat(MessageCodec.decode(new ByteReader(out.toBytes()))).isEqualTo(request);
    }

    @Test
    void deepExpressionIsCorrupt() {
        var request =
                (RegionRequest.Compute) new RandomMessages(1).message(RegionRequest.Compute.class);
        RowExpr filter = new RowExpr.WholeValue(1);
        for (int i = 0; i < 1_100; i++) {
            filter = new RowExpr.Narrowed(filter, 0, 1);
        }
        var rows = new ScanRequest(List.of(), TimeRange.ALL, List.of(), 1);
        var piece = new PieceRequest(rows, List.of(filter), new PieceRequest.Shape.Filtered());
        var out = new ByteWriter();
        MessageCodec.encode(
                out,
                new RegionRequest.Compute(
                        request.region(), request.epoch(), request.leader(), List.of(piece)));

        assertThatThrownBy(() -> MessageCodec.decode(new ByteReader(out.toBytes())))
                .isInstanceOf(TerraneException.Corrupt.class)
                .hasMessageContaining("deeper");
    }
}
