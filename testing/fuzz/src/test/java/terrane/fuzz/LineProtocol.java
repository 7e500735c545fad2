package terrane.fuzz;

import terrane.core.rows.RowBatchCodec;
import terrane.frontend.protocol.influx.LineParser;
import terrane.frontend.protocol.influx.Points;
import terrane.frontend.protocol.influx.PointsBinder;
import terrane.frontend.protocol.influx.Precision;

/// Reads line protocol, from its bytes to the row batches for the regions.
final class LineProtocol {
    private static final long NOW_NANOS = 1_700_000_000_000_000_000L;

    private LineProtocol() {}

    static void read(byte[] input) {
        for (var precision : new Precision[] {Precision.NANOSECONDS, Precision.HOURS}) {
            LineParser.parse(input, input.length, precision, NOW_NANOS)
                    .forEach(LineProtocol::bound);
        }
    }

    private static void bound(Points points) {
        var schema = PointsBinder.newSchema(points);
        if (!PointsBinder.missing(points, schema).isEmpty()) {
            throw new AssertionError("its own table lacks columns: " + schema);
        }
        long rows = 0;
        for (var batch : PointsBinder.bind(points, schema)) {
            rows += batch.rowCount();
            byte[] bytes = RowBatchCodec.encode(batch, schema);
            SameBytes.check(bytes, RowBatchCodec.encode(RowBatchCodec.decode(bytes), schema));
        }
        if (rows != points.rowCount()) {
            throw new AssertionError("rows=%d of %d".formatted(rows, points.rowCount()));
        }
    }
}
