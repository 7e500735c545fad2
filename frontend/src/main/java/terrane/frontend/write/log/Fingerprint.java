package terrane.frontend.write.log;

import terrane.core.bytes.ByteWriter;
import terrane.core.table.Column;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;

/// 128 bits of a SHA-256.
record Fingerprint(long high, long low) {
    static Fingerprint of(ByteWriter bytes) {
        try {
            var hash =
                    ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes.toBytes()));
            return new Fingerprint(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /// Of a row's table, id and values as they were sent, whatever columns the table has.
    ///
    /// @param arrival the time of rows without one. It is left out, because a repetition has
    ///   another
    static Fingerprint of(LogRow row, Instant arrival) {
        var bytes = new ByteWriter(1_024).string(row.table());
        bytes.string(row.identity().map(LogRow.Identity::id).orElse(""));
        for (var cell : row.cells()) {
            var column = cell.column();
            bytes.string(column.name());
            switch (cell.value()) {
                case String text -> bytes.u8(0).string(text);
                case Instant time
                        when column.semantic() == Column.Semantic.TIMESTAMP
                                && time.equals(arrival) ->
                        bytes.u8(1);
                case Instant time -> bytes.u8(2).i64(time.getEpochSecond()).i32(time.getNano());
                case Object other -> bytes.u8(3).string(LogValues.text(other));
            }
        }
        return of(bytes);
    }

    void write(ByteWriter out) {
        out.i64(high).i64(low);
    }
}
