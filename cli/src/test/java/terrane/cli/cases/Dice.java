package terrane.cli.cases;

import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// Makes the choices of a property test. `-Dterrane.seed` tries other choices than CI does, and
/// `-Dterrane.rounds` multiplies their number. Without that or `--soak`, a test has its short form.
final class Dice {
    /// With daylight saving by an hour, by half an hour and at midnight, and with quarter hours.
    static final List<ZoneId> ZONES =
            List.of(
                    ZoneId.of("UTC"),
                    ZoneId.of("Europe/Berlin"),
                    ZoneId.of("America/New_York"),
                    ZoneId.of("America/Havana"),
                    ZoneId.of("Australia/Lord_Howe"),
                    ZoneId.of("Asia/Kathmandu"),
                    ZoneId.of("-09:30"));

    private static final boolean IS_SOAK = Boolean.getBoolean("terrane.soak");
    private static final boolean IS_SHORT =
            !IS_SOAK && Integer.getInteger("terrane.rounds") == null;
    private static final int FACTOR = Integer.getInteger("terrane.rounds", IS_SOAK ? 10 : 1);
    private static final int SHORT_DIVISOR = 3;

    private final long seed = Long.getLong("terrane.seed", 1);
    private final Random random = new Random(seed);

    /// How many random rounds to make.
    static int rounds(int usual) {
        return IS_SHORT ? Math.ceilDiv(usual, SHORT_DIVISOR) : steps(usual);
    }

    /// How many steps to make through a list, of which the short form leaves out nothing.
    static int steps(int size) {
        return size * FACTOR;
    }

    /// Whether to try a combination of entries of lists. The short form still has each entry, if
    /// another list has at least three.
    static boolean tries(int... indexes) {
        return !IS_SHORT || IntStream.of(indexes).sum() % SHORT_DIVISOR == 0;
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String pick(String... choices) {
        return pick(List.of(choices));
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    @Override
    public String toString() {
        return "-Dterrane.seed=" + seed;
    }
}
