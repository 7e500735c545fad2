package terrane.frontend.write;

import terrane.core.Incarnation;
import terrane.core.bytes.ByteReader;
import terrane.core.wal.IdempotencyKey;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.atomic.AtomicLong;

/// Creates the idempotency keys with which writes are repeated safely.
public final class IdempotencyKeyFactory {
    private final Incarnation self;
    private final AtomicLong sequence = new AtomicLong();

    public IdempotencyKeyFactory(Incarnation self) {
        this.self = self;
    }

    /// Another one in each run of a frontend.
    long seed() {
        return self.high() ^ self.low();
    }

    /// The keys of one request.
    ///
    /// @param ofClient whether they are derived from the client's own key. Then they protect only
    ///   for as long as the region remembers keys, because the log's offset at their first use is
    ///   not known
    public record RequestKeys(Incarnation writer, long sequence, boolean ofClient) {
        /// Whether no other request can have these keys, so that the log need not record them.
        boolean isFresh() {
            return !ofClient && !writer.equals(IdempotencyKey.CONTENT);
        }

        IdempotencyKey part(int number) {
            return new IdempotencyKey(writer, sequence, number);
        }
    }

    /// New keys that no other request has. Use them for one write: it may go under the key of
    /// another ([WriteCoalescer]), so a second write with them would not be recognized.
    public RequestKeys fresh() {
        return new RequestKeys(self, sequence.incrementAndGet(), false);
    }

    /// The key of one batch, derived from a hash of what identifies its rows: the same on every
    /// frontend. A region forgets it when it is truncated. Of 32,768 remembered keys, another batch
    /// has the same 63 bits once in 10^14 writes.
    public static RequestKeys ofContent(long hash) {
        return new RequestKeys(IdempotencyKey.CONTENT, hash >>> 1, false);
    }

    /// Keys derived from the client's key: the same on every frontend.
    ///
    /// @param statement the number of the statement in its request
    public static RequestKeys ofClient(String key, int statement) {
        try {
            var sha = MessageDigest.getInstance("SHA-256");
            var digest = new ByteReader(sha.digest(key.getBytes(StandardCharsets.UTF_8)));
            var writer = new Incarnation(digest.i64(), digest.i64());
            // Sequences must not be negative.
            return new RequestKeys(writer, (digest.i64() >>> 1) ^ statement, true);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
