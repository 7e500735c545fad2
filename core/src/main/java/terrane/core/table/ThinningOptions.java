package terrane.core.table;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Durations;

import java.time.Duration;
import java.util.Map;

/// The options of a physical table by which compactions remove old samples (decision 0072).
public final class ThinningOptions {
    /// See [Downsampling].
    public static final String DOWNSAMPLE = "downsample";

    /// How long the series of some selectors are kept.
    public static final String RETENTION = "retention";

    /// A shorter age is more likely a mistake than a wish: `6m` is not six months.
    private static final Duration AGE_MIN = Duration.ofHours(1);

    private ThinningOptions() {}

    public static boolean isOne(String name) {
        return name.equals(DOWNSAMPLE) || name.equals(RETENTION);
    }

    public static boolean areIn(Map<String, String> options) {
        return options.containsKey(DOWNSAMPLE) || options.containsKey(RETENTION);
    }

    /// The name by which a rule knows a metric: the first name of its logical table, with which the
    /// data id ends. Datanodes know no other.
    public static String nameOf(String dataId) {
        return dataId.substring(dataId.indexOf(':') + 1);
    }

    /// Parses the age from which an option removes samples.
    public static Duration parseAge(String text) {
        var age = Durations.parse("age", text);
        if (age.compareTo(AGE_MIN) < 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "an age must be at least 1h; m stands for minutes, so write months as days: %s",
                    TerraneException.quoted(text));
        }
        return age;
    }
}
