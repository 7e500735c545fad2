package terrane.engine.page;

import org.jspecify.annotations.Nullable;

/// Floating-point numbers.
public abstract sealed class RealPage extends ValuePage permits DecimalPage, DoublePage {
    RealPage(int firstRow, int endRow, long @Nullable [] validity) {
        super(firstRow, endRow, validity);
    }

    /// @param row not null
    public abstract double value(int row);

    @Override
    public final long bits(int row) {
        return Double.doubleToRawLongBits(value(row));
    }
}
