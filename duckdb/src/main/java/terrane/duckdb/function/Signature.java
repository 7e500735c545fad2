package terrane.duckdb.function;

import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBDataChunkReader;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBWritableVector;
import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;

/// The name and the types of a function that is computed row by row. A null argument gives null.
///
/// The driver passes no lists and no binary values. So they go as text, and a macro converts them.
record Signature(String name, DuckDBColumnType result, DuckDBColumnType... parameters) {

    /// Throws a [BadArgumentException] to refuse a row.
    interface Body {
        @Nullable Object apply(Arguments row);
    }

    void register(Connection connection, Body body) throws SQLException {
        try (var builder = DuckDBFunctions.scalarFunction()) {
            builder.withName(name)
                    .withParameters(parameters)
                    .withReturnType(result)
                    .withVectorizedFunction((in, out) -> apply(body, in, out))
                    .register(connection);
        }
    }

    private void apply(Body body, DuckDBDataChunkReader in, DuckDBWritableVector out) {
        var row = new Arguments(in);
        for (long at = 0; at < in.rowCount(); at++) {
            switch (row.moveTo(at) ? body.apply(row) : null) {
                case null -> out.setNull(at);
                case Boolean value -> out.setBoolean(at, value);
                case Double value -> out.setDouble(at, value);
                case Number value -> writeInteger(out, at, value.longValue());
                case Object value -> out.setString(at, value.toString());
            }
        }
    }

    private void writeInteger(DuckDBWritableVector out, long at, long value) {
        switch (result) {
            case UBIGINT -> out.setUint64(at, new BigInteger(Long.toUnsignedString(value)));
            case UINTEGER -> out.setUint32(at, value);
            case INTEGER -> out.setInt(at, Math.toIntExact(value));
            default -> out.setLong(at, value);
        }
    }
}
