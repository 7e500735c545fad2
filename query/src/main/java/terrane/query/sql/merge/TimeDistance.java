package terrane.query.sql.merge;

import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Match;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Optional;

/// Collects the bounds of how much later the right time of a join is than the left one.
final class TimeDistance {
    private final BigDecimal unitsPerSecond;
    private long least = Long.MIN_VALUE;
    private long most = Long.MAX_VALUE;
    private boolean matchesInfinite = true;

    /// @param unitsPerSecond of both times
    TimeDistance(long unitsPerSecond) {
        this.unitsPerSecond = BigDecimal.valueOf(unitsPerSecond);
    }

    /// @param match holds between the right time, and the left one with so many seconds more
    void require(Match match, BigDecimal seconds) {
        var units = seconds.multiply(unitsPerSecond);
        long floor = units.setScale(0, RoundingMode.FLOOR).longValueExact();
        long ceiling = units.setScale(0, RoundingMode.CEILING).longValueExact();
        switch (match) {
            case EQUAL -> narrow(ceiling, floor);
            case AT_OR_BEFORE -> narrow(least, floor);
            case BEFORE -> narrow(least, ceiling - 1);
            case AT_OR_AFTER -> narrow(ceiling, most);
            case AFTER -> narrow(floor + 1, most);
        }
        matchesInfinite &= match != Match.BEFORE && match != Match.AFTER;
    }

    private void narrow(long lower, long upper) {
        least = Math.max(least, lower);
        most = Math.min(most, upper);
    }

    /// @return empty unless it has both bounds
    Optional<MergeJoin.Distance> bounded() {
        return Optional.of(new MergeJoin.Distance(least, most, matchesInfinite))
                .filter(_ -> least > Long.MIN_VALUE && most < Long.MAX_VALUE);
    }
}
