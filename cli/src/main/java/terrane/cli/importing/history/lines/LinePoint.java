package terrane.cli.importing.history.lines;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/// One point of line protocol.
///
/// @param time in the unit of its file
record LinePoint(String measurement, List<Cell> tags, List<Cell> fields, OptionalLong time) {
    enum CellKind {
        TAG,
        FLOAT,
        INTEGER,
        UNSIGNED,
        BOOLEAN,
        STRING;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// A name with one kind of value. InfluxDB lets a measurement have several with the same name.
    record TypedName(String name, CellKind kind) {}

    /// @param text the value as it is written, with its escapes, quotes or suffix
    record Cell(TypedName key, String text) {
        /// Whether it is an integer that a double holds exactly.
        boolean fitsDouble() {
            var digits = text.substring(0, text.length() - 1);
            return digits.length() < 16
                    || new BigDecimal(Double.parseDouble(digits)).compareTo(new BigDecimal(digits))
                            == 0;
        }
    }

    static final String MEASUREMENT_STOPS = ", ";
    static final String NAME_STOPS = ", =";

    /// Appends a text with a backslash before each of these characters.
    static StringBuilder escape(StringBuilder out, String text, String special) {
        for (int i = 0; i < text.length(); i++) {
            if (special.indexOf(text.charAt(i)) >= 0) {
                out.append('\\');
            }
            out.append(text.charAt(i));
        }
        return out;
    }
}
