package terrane.frontend.protocol.postgres;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;

/// The binary form of `numeric`: digits to the base 10,000.
final class PostgresNumeric {
    private static final BigInteger BASE = BigInteger.valueOf(10_000);
    private static final int DIGITS = 4;
    private static final int NEGATIVE = 0x4000;

    private PostgresNumeric() {}

    static void write(BigDecimal value, MessageBuffer out) {
        int scale = Math.max(0, value.scale());
        int fractionGroups = (scale + DIGITS - 1) / DIGITS;
        var rest = value.abs().setScale(fractionGroups * DIGITS).unscaledValue();
        var groups = new ArrayDeque<Integer>();
        int weight = -fractionGroups - 1;
        while (rest.signum() != 0) {
            var parts = rest.divideAndRemainder(BASE);
            if (!groups.isEmpty() || parts[1].signum() != 0) {
                groups.addFirst(parts[1].intValue());
            }
            rest = parts[0];
            weight++;
        }
        out.int16(groups.size()).int16(groups.isEmpty() ? 0 : weight);
        out.int16(value.signum() < 0 ? NEGATIVE : 0).int16(scale);
        groups.forEach(out::int16);
    }

    /// @return empty text for a value that is no number
    static String read(MessageReader in) {
        int count = in.count(0);
        int weight = in.int16();
        int sign = in.int16();
        int scale = in.int16();
        if (sign != 0 && sign != NEGATIVE) {
            return "";
        }
        if (count > 1_000 || scale < 0 || scale > 1_000 || Math.abs(weight) > 1_000) {
            throw MessageReader.malformed("a number has more than 4,000 digits");
        }
        var digits = BigInteger.ZERO;
        for (int i = 0; i < count; i++) {
            digits = digits.multiply(BASE).add(BigInteger.valueOf(in.int16()));
        }
        var value = new BigDecimal(digits, DIGITS * (count - 1 - weight));
        var plain = value.signum() == 0 ? BigDecimal.ZERO : value.stripTrailingZeros();
        plain = plain.scale() < scale ? plain.setScale(scale) : plain;
        return (sign == NEGATIVE ? plain.negate() : plain).toPlainString();
    }
}
