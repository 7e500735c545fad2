package terrane.core.time;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;

/// A zone as one process names it to another, whose JDK may have other rules for it.
///
/// @param rulesHash of the sender's rules
public record CalendarZone(String id, int rulesHash) {
    public static CalendarZone of(ZoneId zone) {
        return new CalendarZone(zone.getId(), hash(zone));
    }

    private static int hash(ZoneId zone) {
        return zone instanceof ZoneOffset ? 0 : zone.getRules().hashCode();
    }

    /// @throws TerraneException.Rejected unless this process has the same rules
    public ZoneId resolve() {
        try {
            var zone = ZoneId.of(id);
            if (hash(zone) == rulesHash) {
                return zone;
            }
        } catch (DateTimeException e) {
            throw differs();
        }
        throw differs();
    }

    private TerraneException differs() {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "two nodes have different rules for the zone %s; give them the same JDK",
                id);
    }
}
