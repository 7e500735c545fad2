package terrane.query.result;

import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.scan.TextFormat;
import terrane.query.result.QueryResult.ResultColumn;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// CSV as RFC 4180 has it. Null is an empty field, and quotes stand only where they must.
final class CsvResults implements ResultWriter {
    private final JsonBuffer out;
    private final boolean hasNames;
    private final boolean hasTypes;
    private final boolean isForSpreadsheets;

    CsvResults(JsonBuffer out, boolean hasNames, boolean hasTypes, boolean isForSpreadsheets) {
        this.out = out;
        this.hasNames = hasNames;
        this.hasTypes = hasTypes;
        this.isForSpreadsheets = isForSpreadsheets;
    }

    @Override
    public void affectedRows(int statement, long count) {
        out.number(count).raw('\n');
    }

    @Override
    public void begin(int statement, Schema schema) {
        var columns = ArrowCells.columns(schema);
        if (hasNames) {
            header(columns, ResultColumn::name);
        }
        if (hasTypes) {
            header(columns, ResultColumn::type);
        }
    }

    private void header(List<ResultColumn> columns, Function<ResultColumn, String> text) {
        int begin = out.size();
        for (int i = 0; i < columns.size(); i++) {
            if (i > 0) {
                out.raw(',');
            }
            text(text.apply(columns.get(i)).getBytes(StandardCharsets.UTF_8));
        }
        endRecord(begin);
    }

    @Override
    public void add(VectorSchemaRoot rows, boolean isFirst) {
        var vectors = rows.getFieldVectors().toArray(FieldVector[]::new);
        for (int row = 0; row < rows.getRowCount(); row++) {
            int begin = out.size();
            for (int i = 0; i < vectors.length; i++) {
                if (i > 0) {
                    out.raw(',');
                }
                if (!vectors[i].isNull(row)) {
                    cell(vectors[i], row);
                }
            }
            endRecord(begin);
        }
    }

    private void endRecord(int begin) {
        // An empty line would be no record.
        out.raw(out.size() == begin ? "\"\"\r\n" : "\r\n");
    }

    private void cell(FieldVector vector, int row) {
        switch (vector) {
            case BigIntVector longs -> out.number(longs.get(row));
            case TimeStampVector times -> out.number(times.get(row));
            case VarCharVector texts -> text(texts.get(row));
            case DecimalVector decimals -> out.raw(decimals.getObject(row).toPlainString());
            default -> {
                switch (ArrowCells.cell(vector, row)) {
                    case null -> {} // NaN or infinity
                    case Long whole -> out.number(whole);
                    case Double real -> out.number(real);
                    case Object other -> text(other.toString().getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }

    private void text(byte[] utf8) {
        if (!isForSpreadsheets) {
            field(utf8, out);
            return;
        }
        var text = SpreadsheetText.protect(new String(utf8, StandardCharsets.UTF_8));
        // Spreadsheets may also divide a line at these, and a formula could begin behind them.
        if (text.indexOf(';') >= 0 || text.indexOf('\t') >= 0) {
            quote(text.getBytes(StandardCharsets.UTF_8), out);
        } else {
            field(text.getBytes(StandardCharsets.UTF_8), out);
        }
    }

    /// Writes a text, with quotes only if it needs them.
    static void field(byte[] utf8, JsonBuffer out) {
        boolean isPlain = true;
        for (byte character : utf8) {
            isPlain &= character != ',' && character != '"' && character != '\r';
            isPlain &= character != '\n';
        }
        if (isPlain) {
            out.raw(utf8, 0, utf8.length);
        } else {
            quote(utf8, out);
        }
    }

    private static void quote(byte[] utf8, JsonBuffer out) {
        out.raw('"');
        int copied = 0;
        for (int i = 0; i < utf8.length; i++) {
            if (utf8[i] == '"') {
                out.raw(utf8, copied, i + 1 - copied);
                copied = i;
            }
        }
        out.raw(utf8, copied, utf8.length - copied).raw('"');
    }

    @Override
    public Optional<TextFormat> textFormat() {
        // Datanodes write only plain CSV.
        return isForSpreadsheets ? Optional.empty() : Optional.of(TextFormat.CSV);
    }

    @Override
    public void end(long rowCount) {}

    @Override
    public void finish(long millis) {}
}
