package terrane.cli.importing.history;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Durations;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/// Reads a point in time from the command line.
public final class TimeArgument {
    public static final String FORMS =
            "2025-03-01 (in UTC), 2025-03-01T12:00:00+01:00, seconds since 1970, now, or now-30d";

    /// The last year whose nanoseconds fit into a long is 2262.
    private static final Instant LATEST = Instant.parse("2262-01-01T00:00:00Z");

    private TimeArgument() {}

    /// @throws TerraneException.Rejected unless it is one of [#FORMS], between 1970 and 2262
    public static Instant parse(String option, String text, Instant now) {
        try {
            var time = read(option, text.strip(), now);
            if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
                throw new DateTimeException("not between 1970 and 2262");
            }
            return time;
        } catch (DateTimeException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is not a time between 1970 and 2262; write %s: %s=%s"
                            .formatted(option, FORMS, option, TerraneException.quoted(text)),
                    e);
        }
    }

    private static Instant read(String option, String text, Instant now) {
        if (text.equals("now")) {
            return now;
        }
        if (text.startsWith("now-")) {
            return now.minus(Durations.parse(option, text.substring("now-".length())));
        }
        // Eight digits or fewer are more likely a year or a date.
        if (text.matches("0|[0-9]{9,11}")) {
            return Instant.ofEpochSecond(Long.parseLong(text));
        }
        if (text.length() <= "2025-03-01".length()) {
            return LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
        }
        return OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
    }
}
