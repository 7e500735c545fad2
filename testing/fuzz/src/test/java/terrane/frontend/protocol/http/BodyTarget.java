package terrane.frontend.protocol.http;

import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;

import java.io.ByteArrayInputStream;

/// Reads request bodies. The first byte of an input selects the encoding, the second is the
/// announced length in KiB, and the rest is the body.
public final class BodyTarget {
    private static final String[] ENCODINGS = {"identity", "gzip", "X-GZIP", "br"};

    private static final Clock CLOCK = new SystemClock();

    private BodyTarget() {}

    public static void read(byte[] input) {
        if (input.length < 2) {
            return;
        }
        var budget = new MemoryLimiter("the test", 1 << 20);
        var raw = new ByteArrayInputStream(input, 2, input.length - 2);
        var encoding = ENCODINGS[input[0] & 3];
        int announced = (input[1] & 0xFF) << 10;
        try (var body = Body.read(raw, encoding, announced, budget, CLOCK, new BodyBuffers())) {
            if (body.length() > body.bytes().length || body.bytes().length > budget.usedBytes()) {
                throw new AssertionError("holds more than it says: " + budget.usedBytes());
            }
        } catch (TerraneException refused) {
            checkGivenBack(budget);
            throw refused;
        } catch (InterruptedException e) {
            throw new AssertionError("waited for memory that nobody holds", e);
        }
        checkGivenBack(budget);
    }

    private static void checkGivenBack(MemoryLimiter budget) {
        if (budget.usedBytes() != 0) {
            throw new AssertionError("still held: " + budget.usedBytes());
        }
    }
}
