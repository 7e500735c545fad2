package terrane.cli.bench.split;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

/// Checks the numbers on a command line.
public final class OptionRange {
    private OptionRange() {}

    public static int check(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s must be from %d to %d, not %d",
                    option,
                    min,
                    max,
                    value);
        }
        return value;
    }
}
