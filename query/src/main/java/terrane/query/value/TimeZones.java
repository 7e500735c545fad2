package terrane.query.value;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;

/// Parses the names of time zones that statements give.
public final class TimeZones {
    private TimeZones() {}

    /// @param name for example `+08:00`, `Europe/Paris` or `UTC`
    /// @throws TerraneException.Rejected if there is no such zone
    public static ZoneId parse(String name) {
        try {
            return name.equalsIgnoreCase("SYSTEM")
                    ? ZoneOffset.UTC
                    : ZoneId.of(name.replaceFirst("^([+-])([0-9]:)", "$10$2"));
        } catch (DateTimeException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "unknown time zone %s; write one such as +08:00, Europe/Paris or UTC"
                            .formatted(TerraneException.quoted(name)),
                    e);
        }
    }
}
