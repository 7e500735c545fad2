package terrane.frontend.protocol.grpc;

import com.google.protobuf.ByteString;

import org.apache.arrow.flight.sql.impl.FlightSql.ActionCreatePreparedStatementResult;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.frontend.session.Session;
import terrane.frontend.statement.StatementDescriber;
import terrane.query.execute.SelectDescription;
import terrane.query.result.ResultVectors;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.parse.StatementText;
import terrane.query.value.ArrowValues;
import terrane.query.value.SqlValue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A statement of Flight SQL. Its handle is its text, followed by the text with the values that the
/// client has bound last.
///
/// @param bound what runs
record FlightStatement(StatementText text, String bound) {
    private static final int INSERT_CHARS_MAX = 1 << 20;

    static FlightStatement of(String sql) {
        var text = one(SqlParameters.numbered(sql));
        return new FlightStatement(text, text.sql());
    }

    static FlightStatement of(ByteString handle) {
        var parts = handle.toStringUtf8().split("\0", 2);
        return new FlightStatement(one(parts[0]), one(parts[parts.length - 1]).sql());
    }

    private static StatementText one(String sql) {
        var texts = StatementText.split(sql);
        if (texts.size() != 1 || sql.indexOf('\0') >= 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_SQL, "send one statement at a time, without null characters");
        }
        if (texts.getFirst().word(0).equals("PREPARE")) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "a call of Flight SQL has no session that could keep the statement; use the"
                            + " prepared statements of the driver");
        }
        return texts.getFirst();
    }

    ByteString handle() {
        return ByteString.copyFromUtf8(text.sql() + '\0' + bound);
    }

    /// A statement for each row of values. The rows of an INSERT go together, or each would wait
    /// for the log.
    List<String> bind(VectorSchemaRoot values) {
        if (values.getFieldVectors().size() != text.parameterCount()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the statement has %d parameters, not %d",
                    text.parameterCount(),
                    values.getFieldVectors().size());
        }
        var statements = new ArrayList<StringBuilder>();
        for (int row = 0; row < values.getRowCount(); row++) {
            var constants =
                    ArrowValues.row(values, row).stream().map(FlightStatement::constant).toList();
            if (row > 0
                    && text.rows().isPresent()
                    && statements.getLast().length() < INSERT_CHARS_MAX) {
                statements
                        .getLast()
                        .append(',')
                        .append(text.bind(constants, text.rows().get().begin()));
            } else {
                statements.add(new StringBuilder(text.bind(constants, 0)));
            }
        }
        return statements.stream().map(StringBuilder::toString).toList();
    }

    private static String constant(SqlValue value) {
        return value instanceof SqlValue.Real(double number, var name) && !Double.isFinite(number)
                ? "CAST('" + name + "' AS DOUBLE)"
                : value.text();
    }

    ActionCreatePreparedStatementResult describe(StatementDescriber describer, Session session)
            throws InterruptedException {
        List<ColumnType> types = Collections.nCopies(text.parameterCount(), ColumnType.STRING);
        // Drivers take a statement without columns for an update. The true ones come with the rows.
        var columns = List.of(ResultVectors.field("result", ColumnType.STRING));
        switch (text.word(0)) {
            case "SELECT", "WITH", "VALUES", "FROM", "TQL", "(" -> {
                var found = describer.select(text.sql(), session);
                types = found.parameters().stream().map(SelectDescription::columnType).toList();
                columns = found.columns().isPresent() ? found.fields() : columns;
            }
            case "INSERT" -> {
                types =
                        describer.insertedTypes(text, session).stream()
                                .map(type -> type.orElse(ColumnType.STRING))
                                .toList();
                columns = List.of();
            }
            case "SHOW", "DESC", "DESCRIBE", "EXPLAIN", "ADMIN" -> {}
            default -> columns = text.word(1).equals("TOKEN") ? columns : List.of();
        }
        var parameters = new ArrayList<Field>();
        for (var type : types) {
            // The JDBC driver sends milliseconds, whatever unit it is told.
            parameters.add(
                    ResultVectors.field(
                            "$" + (parameters.size() + 1),
                            type.isTimestamp() ? ColumnType.TIMESTAMP_MILLISECOND : type));
        }
        return ActionCreatePreparedStatementResult.newBuilder()
                .setPreparedStatementHandle(handle())
                .setDatasetSchema(ByteString.copyFrom(new Schema(columns).serializeAsMessage()))
                .setParameterSchema(
                        ByteString.copyFrom(new Schema(parameters).serializeAsMessage()))
                .build();
    }
}
