package terrane.core.scan;

import java.util.Locale;

/// The functions of C's `math.h` that a scan computes. Their order is part of the form in which
/// they are sent.
public enum MathFunction {
    LOG,
    LOG10,
    LOG2,
    EXP,
    CBRT,
    SIN,
    COS,
    TAN,
    ASIN,
    ACOS,
    ATAN,
    SINH,
    COSH,
    TANH,
    POW,
    ATAN2;

    /// Its name in C.
    public String symbol() {
        return name().toLowerCase(Locale.ROOT);
    }

    public int operandCount() {
        return this == POW || this == ATAN2 ? 2 : 1;
    }
}
