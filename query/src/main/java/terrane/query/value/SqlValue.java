package terrane.query.value;

import terrane.core.Quoting;

import java.math.BigInteger;

/// A constant in a statement, before its conversion to the type of a column.
public sealed interface SqlValue {
    record Null() implements SqlValue {}

    /// `DEFAULT` in an INSERT.
    record Default() implements SqlValue {}

    record Bool(boolean value) implements SqlValue {}

    /// An integer of any size. [TypeCoercion] checks the range of the column.
    record Whole(BigInteger value) implements SqlValue {}

    /// A number with a point or an exponent, or `NaN`, `Infinity` and `-Infinity` if a query has
    /// computed them.
    ///
    /// @param text as written, because a decimal may have more digits than a double
    record Real(double value, String text) implements SqlValue {
        public Real(String text) {
            this(Double.parseDouble(text), text);
        }
    }

    record Text(String value) implements SqlValue {}

    /// `X'0aff'`.
    record Bytes(byte[] value) implements SqlValue {}

    /// `now()` or `CURRENT_TIMESTAMP`.
    record Now() implements SqlValue {}

    /// The constant as SQL, for error messages.
    default String text() {
        return switch (this) {
            case Null _ -> "NULL";
            case Default _ -> "DEFAULT";
            case Bool bool -> bool.value() ? "TRUE" : "FALSE";
            case Whole whole -> whole.value().toString();
            case Real real -> real.text();
            case Text text -> Quoting.text(text.value());
            case Bytes bytes -> "X'" + java.util.HexFormat.of().formatHex(bytes.value()) + "'";
            case Now _ -> "now()";
        };
    }
}
