package terrane.wire.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;

import java.util.Arrays;
import java.util.List;

class PieceCodecTest {
    @Test
    void constantsKeepThePlacesByWhichTheyAreSent() {
        assertThat(Arrays.toString(RowExpr.Operation.values()))
                .startsWith(
                        "[ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER, ABS, FLOOR, CEIL, ROUND,"
                            + " TO_REAL, TO_WHOLE, LESS, EQUAL, AND, OR, NOT, IS_NULL, IF, SQRT");
        assertThat(Arrays.toString(RowExpr.TextRelation.values()))
                .startsWith("[EQUAL, LESS, GREATER, LIKE, HAS_TERM");
        assertThat(Arrays.toString(PieceRequest.Reduction.values()))
                .startsWith("[COUNT, SUM, MIN, MAX, SPREAD, AT_MIN, AT_MAX");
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
