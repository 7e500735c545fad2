package terrane.query.export;

import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.result.ArrowCells;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// Writes single values as text, without the quotes of a format.
final class ExportCells {
    private static final HexFormat UPPER_HEX = HexFormat.of().withUpperCase();

    private final ExportTimes times;
    private final boolean isJson;
    private final boolean hasDecimalComma;
    private final boolean isForSpreadsheets;
    private final String binaryFormat;

    ExportCells(ExportFormat format) {
        var options = format.options();
        times = new ExportTimes(options);
        isJson = format.format() == FileFormat.JSON;
        hasDecimalComma = options.text(FileOption.DECIMAL_SEPARATOR).orElse(".").equals(",");
        isForSpreadsheets = options.isOn(FileOption.SPREADSHEET);
        binaryFormat = options.text(FileOption.BINARY_FORMAT).orElse("escape");
    }

    /// Whether this writes the values of a column. DuckDB must make text of the others first.
    static boolean canWrite(Field field) {
        ArrowType type = field.getType();
        return switch (type) {
            case ArrowType.Utf8 _, ArrowType.Binary _, ArrowType.Bool _, ArrowType.Int _ -> true;
            case ArrowType.FloatingPoint _, ArrowType.Decimal _ -> true;
            case ArrowType.Date _, ArrowType.Timestamp _ -> true;
            case ArrowType.Time time -> time.getUnit() == TimeUnit.MICROSECOND;
            default -> false;
        };
    }

    /// Whether JSON has the values without quotes. Its readers would round decimals.
    boolean isJsonLiteral(Field field) {
        ArrowType type = field.getType();
        return switch (type) {
            case ArrowType.Bool _, ArrowType.Int _, ArrowType.FloatingPoint _ -> true;
            case ArrowType.Timestamp _ -> times.hasUnit();
            default -> false;
        };
    }

    /// @param row whose value is not null
    String text(FieldVector vector, int row) {
        return switch (vector) {
            case VarCharVector texts -> new String(texts.get(row), StandardCharsets.UTF_8);
            case Float8Vector doubles -> real(doubles.get(row), Double.toString(doubles.get(row)));
            case Float4Vector floats -> real(floats.get(row), Float.toString(floats.get(row)));
            case TimeStampVector values ->
                    times.hasUnit()
                            ? separated(times.timestamp(values, row))
                            : times.timestamp(values, row);
            case BitVector bits -> Boolean.toString(bits.get(row) != 0);
            case DecimalVector decimals -> separated(decimals.getObject(row).toPlainString());
            case DateDayVector days -> times.date(days.get(row));
            case TimeMicroVector micros -> times.time(micros.get(row));
            case VarBinaryVector bytes -> binary(bytes.get(row), vector.getName());
            default -> String.valueOf(ArrowCells.cell(vector, row));
        };
    }

    /// @param shortest as Java writes it, with an exponent from 10 million on
    private String real(double value, String shortest) {
        if (!Double.isFinite(value)) {
            return isJson ? shortest : Double.isNaN(value) ? "nan" : value < 0 ? "-inf" : "inf";
        }
        if (shortest.indexOf('E') < 0) {
            return separated(shortest);
        }
        if (Math.abs(value) < 1e-4 || Math.abs(value) >= 1e16) {
            return separated(shortest.replace(".0E", "E").replace('E', 'e'));
        }
        var plain = new BigDecimal(shortest).stripTrailingZeros();
        return separated(plain.toPlainString() + (plain.scale() > 0 ? "" : ".0"));
    }

    private String separated(String number) {
        return hasDecimalComma ? number.replace('.', ',') : number;
    }

    private String binary(byte[] bytes, String column) {
        if (binaryFormat.equals("hex")) {
            return HexFormat.of().formatHex(bytes);
        }
        if (binaryFormat.equals("escape")) {
            return escaped(bytes);
        }
        var text = new String(bytes, StandardCharsets.UTF_8);
        if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a binary value is no text; leave BINARY_FORMAT out, or choose 'hex':"
                            + " column=%s",
                    column);
        }
        return text;
    }

    /// As DuckDB casts a BLOB.
    private String escaped(byte[] bytes) {
        var special = isForSpreadsheets ? "\\'\"=+-@" : "\\'\"";
        var text = new StringBuilder();
        for (byte each : bytes) {
            if (each >= ' ' && each <= '~' && special.indexOf(each) < 0) {
                text.append((char) each);
            } else {
                text.append("\\x").append(UPPER_HEX.toHexDigits(each));
            }
        }
        return text.toString();
    }
}
