package terrane.frontend.protocol.influx;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

class LineScreenTest {
    private static RefusedLines screen(byte[] bytes) {
        var refused = new RefusedLines();
        new LineScreen(bytes, bytes.length, _ -> Optional.empty(), Map.of(), refused)
                .run(Precision.NANOSECONDS);
        return refused;
    }

    private static long pointCount(byte[] bytes) {
        var all = LineParser.parse(bytes, bytes.length, Precision.NANOSECONDS, 0);
        all.forEach(PointsBinder::newSchema);
        return all.stream().mapToLong(Points::rowCount).sum();
    }

    @Test
    void openStringTakesNoLaterLineWithIt() {
        byte[] bytes = "a s=\"open\nb v=1\nc s=\"x\"\nd v=\n".getBytes(StandardCharsets.UTF_8);
        var lines = screen(bytes).lines();
        assertThat(lines).extracting(RefusedLines.Line::number).containsExactly(1, 4);
        assertThat(lines.getFirst().reason().text()).isEqualTo(LineCursor.OPEN_STRING);
        assertThat(pointCount(bytes)).isEqualTo(2);
    }

    @Test
    void textOfAStringIsNeverAPoint() {
        byte[] bytes = "a,t= s=\"x\nb v=1\n\" 1\nc v=\nd v=1".getBytes(StandardCharsets.UTF_8);
        assertThat(screen(bytes).lines())
                .extracting(RefusedLines.Line::number)
                .containsExactly(1, 4);
        assertThat(pointCount(bytes)).isEqualTo(1);
    }

    @Test
    void parserTakesWhateverTheScreenLeaves() {
        var random = new Random(1);
        byte[] valid =
                "a,t=x v=1,s=\"q\\\"\n\" 1\r\na,u=\\ y v=2i\n#c\nb V=t,v=3u 7\nb w=1\n"
                        .getBytes(StandardCharsets.UTF_8);
        byte[] alphabet = " ,=\\\"\n\r\t#tvVi0.\0ä".getBytes(StandardCharsets.UTF_8);
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = valid.clone();
            for (int i = random.nextInt(5); i > 0; i--) {
                bytes[random.nextInt(bytes.length)] = alphabet[random.nextInt(alphabet.length)];
            }
            var _ = screen(bytes);
            var _ = pointCount(bytes);
            assertThat(screen(bytes).count()).as("round %d", round).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1000000000",
        "4999999999, 1000000000",
        "5000000000, 1000000",
        "-1700000000000, 1000000",
        "1700000000000000, 1000",
        "5000000000000000, 1",
        "-9223372036854775808, 1"
    })
    void automaticPrecisionFollowsTheSizeOfTheTimestamp(long timestamp, long nanos) {
        assertThat(Precision.AUTO.nanos(timestamp)).isEqualTo(nanos);
    }
}
