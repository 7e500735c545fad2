package terrane.frontend.protocol.postgres.copy;

import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;

import terrane.query.result.ArrowCells;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.regex.Pattern;

/// Adds what PostgreSQL's text of a time lacks to be read back as the same time. PostgreSQL itself
/// takes both additions.
public final class CopyTimes {
    private static final Pattern TIME = Pattern.compile("(.{10} .{8})(\\.\\d+)?(.*)");

    /// Seconds beyond this are no day of a calendar.
    private static final long COARSE_MAX = 1L << 54;

    private CopyTimes() {}

    /// Whether microseconds on the clocks of a zone, as in the binary format, say the value.
    public static boolean isPlain(TimeStampVector times, int row, ZoneId zone) {
        return !hasNanoseconds(times, row) && !isRepeated(times, row, zone);
    }

    private static boolean isRepeated(TimeStampVector times, int row, ZoneId zone) {
        if (zone instanceof ZoneOffset
                || (unit(times) == TimeUnit.SECOND
                        && Math.abs(times.get(row) / 2) > COARSE_MAX / 2)) {
            return false;
        }
        var time = ArrowCells.instant(times, row).atZone(zone);
        return !time.withEarlierOffsetAtOverlap().equals(time);
    }

    private static TimeUnit unit(TimeStampVector times) {
        return ((ArrowType.Timestamp) times.getField().getType()).getUnit();
    }

    private static boolean hasNanoseconds(TimeStampVector times, int row) {
        return unit(times) == TimeUnit.NANOSECOND && times.get(row) % 1_000 != 0;
    }

    /// Adds nanoseconds, and the offset to the second of two times that clocks show alike.
    ///
    /// @param text of the value, with microseconds and in the zone
    public static String exact(String text, TimeStampVector times, int row, ZoneId zone) {
        boolean hasNanoseconds = hasNanoseconds(times, row);
        if (isPlain(times, row, zone)) {
            return text;
        }
        var parts = TIME.matcher(text);
        if (!parts.matches()) {
            return text;
        }
        var time = ArrowCells.instant(times, row).atZone(zone);
        return parts.group(1)
                + (hasNanoseconds
                        ? ".%09d".formatted(time.getNano())
                        : text.substring(parts.end(1), parts.start(3)))
                + (isRepeated(times, row, zone) && parts.group(3).isEmpty()
                        ? time.getOffset().getId()
                        : parts.group(3));
    }
}
