package terrane.core.table;

import java.time.Instant;

/// Says which rows of a table have expired. Reads hide them at once; their files go later.
///
/// @param oldestTime in the unit of the time index; rows with earlier times have expired
public record Retention(long oldestTime) {
    /// By the option `ttl` of the table or its database.
    public static Retention of(TableSchema schema, Instant now) {
        var ttl = schema.ttl();
        if (ttl.isEmpty()) {
            return new Retention(Long.MIN_VALUE);
        }
        if (schema.keepsNoRows()) {
            return new Retention(Long.MAX_VALUE);
        }
        var oldest = now.minus(ttl.get());
        long units = schema.timeIndex().type().unitsPerSecond();
        return new Retention(
                oldest.getEpochSecond() * units + oldest.getNano() / (1_000_000_000L / units));
    }

    public boolean hasExpired(long time) {
        return time < oldestTime;
    }
}
