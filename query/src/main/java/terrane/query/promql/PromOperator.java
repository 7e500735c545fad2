package terrane.query.promql;

/// The binary operators of PromQL.
public enum PromOperator {
    OR("or", 1),
    AND("and", 2),
    UNLESS("unless", 2),
    EQUAL("==", 3),
    NOT_EQUAL("!=", 3),
    LESS("<", 3),
    AT_MOST("<=", 3),
    GREATER(">", 3),
    AT_LEAST(">=", 3),
    TRIM_UPPER("</", 3),
    TRIM_LOWER(">/", 3),
    ADD("+", 4),
    SUBTRACT("-", 4),
    MULTIPLY("*", 5),
    DIVIDE("/", 5),
    MODULO("%", 5),
    ATAN2("atan2", 5),
    POWER("^", 6);

    public final String symbol;
    public final int precedence;

    PromOperator(String symbol, int precedence) {
        this.symbol = symbol;
        this.precedence = precedence;
    }

    public boolean isSet() {
        return precedence < EQUAL.precedence;
    }

    /// Whether it takes observations out of a native histogram.
    public boolean isTrim() {
        return this == TRIM_UPPER || this == TRIM_LOWER;
    }

    /// Also true for a trim, which keeps the labels as a comparison does.
    public boolean isComparison() {
        return precedence == EQUAL.precedence;
    }

    /// Whether [#apply] takes it.
    public boolean hasValue() {
        return !isSet() && !isTrim();
    }

    /// @return 1 or 0 for a comparison
    public double apply(double left, double right) {
        return switch (this) {
            case EQUAL -> left == right ? 1 : 0;
            case NOT_EQUAL -> left != right ? 1 : 0;
            case LESS -> left < right ? 1 : 0;
            case AT_MOST -> left <= right ? 1 : 0;
            case GREATER -> left > right ? 1 : 0;
            case AT_LEAST -> left >= right ? 1 : 0;
            case ADD -> left + right;
            case SUBTRACT -> left - right;
            case MULTIPLY -> left * right;
            case DIVIDE -> left / right;
            case MODULO -> left % right;
            case ATAN2 -> Math.atan2(left, right);
            // Java has NaN where Go has 1.
            case POWER ->
                    left == 1 || (left == -1 && Double.isInfinite(right))
                            ? 1
                            : Math.pow(left, right);
            case OR, AND, UNLESS, TRIM_UPPER, TRIM_LOWER ->
                    throw new IllegalStateException(symbol + " has no value");
        };
    }
}
