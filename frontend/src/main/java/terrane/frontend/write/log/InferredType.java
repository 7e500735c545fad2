package terrane.frontend.write.log;

import terrane.core.table.ColumnType;

/// Chooses the type of a new column from the values that a request has for it: the one that holds
/// all of them unchanged. If numbers have none, the rest go to a [SiblingColumn].
final class InferredType {
    private final ColumnType first;
    private boolean hasWhole;
    private boolean hasRoundedWhole;
    private boolean hasReal;
    private boolean hasOther;
    private boolean isMixed;

    InferredType(ColumnType first) {
        this.first = first;
    }

    void add(LogRow.Cell cell) {
        var type = cell.column().type();
        isMixed |= !type.equals(first);
        boolean isRounded =
                cell.origin() != LogRow.Origin.DECLARED
                        && cell.value() instanceof Number
                        && LogValues.isRoundedAsDouble(cell.value());
        if (type.equals(ColumnType.INT64)) {
            hasWhole = true;
            hasRoundedWhole |= isRounded;
        } else if (type.equals(ColumnType.FLOAT64)) {
            hasReal |= !isRounded;
        } else {
            hasOther = true;
        }
    }

    ColumnType type() {
        if (hasOther) {
            return isMixed ? ColumnType.STRING : first;
        }
        if (hasReal && !hasRoundedWhole) {
            return ColumnType.FLOAT64;
        }
        return hasWhole ? ColumnType.INT64 : ColumnType.STRING;
    }
}
