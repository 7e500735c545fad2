package terrane.frontend.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Random;

class RangeTableTest {
    @Test
    void equalBytesInTheSameScopeFindTheirValueWhileTheTableGrows() {
        byte[] half = new byte[5_000];
        new Random(1).nextBytes(half);
        byte[] body = Arrays.copyOf(half, 2 * half.length);
        System.arraycopy(half, 0, body, half.length, half.length);
        var table = new RangeTable(body);
        for (int from = 0; from < 4_000; from++) {
            table.put(from, from + 5 + from % 30, from % 3, from);
        }
        for (int from = 0; from < 4_000; from++) {
            int copy = half.length + from;
            assertThat(table.find(copy, copy + 5 + from % 30, from % 3)).isEqualTo(from);
            assertThat(table.find(copy, copy + 5 + from % 30, 3)).isEqualTo(RangeTable.NONE);
            assertThat(table.find(copy, copy + 6 + from % 30, from % 3)).isEqualTo(RangeTable.NONE);
        }
    }
}
