package terrane.cli.cases;

import java.time.ZoneId;
import java.util.List;
import java.util.Random;

/// Makes the choices of a property test. `-Dterrane.seed` tries other choices than CI does, and
/// `-Dterrane.rounds` multiplies their number.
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

    private final long seed = Long.getLong("terrane.seed", 1);
    private final Random random = new Random(seed);

    static int rounds(int usual) {
        return usual
                * Integer.getInteger("terrane.rounds", Boolean.getBoolean("terrane.soak") ? 10 : 1);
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
