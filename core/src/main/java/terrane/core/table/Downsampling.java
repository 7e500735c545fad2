package terrane.core.table;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Durations;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The option `downsample = '5m after 7d, 1h after 90d'` of a physical table.
///
/// @param tiers by rising age; each interval is a multiple of the one before
/// @param hasHistograms whether the text ends with `with histograms`; otherwise all of them stay
public record Downsampling(List<Tier> tiers, boolean hasHistograms) {
    /// Old files end with their day, so no interval may reach across midnight.
    private static final Duration DAY = Duration.ofDays(1);

    private static final Pattern TIER = Pattern.compile("(?is)(\\S.*?)\\s+after\\s+(\\S.*)");

    private static final Pattern HISTOGRAMS =
            Pattern.compile("(?is)(.*),\\s*with\\s+histograms\\s*");

    /// Samples that are older than `age` are thinned to a few for each `interval`.
    public record Tier(Duration interval, Duration age) {}

    /// Without tiers if the table does not have the option.
    public static Downsampling of(TableSchema schema) {
        var text = schema.options().get(ThinningOptions.DOWNSAMPLE);
        return text == null ? new Downsampling(List.of(), false) : parse(text);
    }

    /// @throws TerraneException.Rejected if the text is no value of the option
    public static Downsampling parse(String text) {
        var tiers = new ArrayList<Tier>();
        var ending = HISTOGRAMS.matcher(text);
        boolean hasHistograms = ending.matches();
        for (var part : (hasHistograms ? ending.group(1) : text).split(",", -1)) {
            var tier = tier(part.strip());
            if (!tiers.isEmpty() && !canFollow(tier, tiers.getLast())) {
                throw invalid(
                        "each step needs a greater age than the one before, and a multiple of its"
                                + " interval",
                        part.strip());
            }
            tiers.add(tier);
        }
        return new Downsampling(List.copyOf(tiers), hasHistograms);
    }

    private static Tier tier(String text) {
        if (text.toLowerCase(Locale.ROOT).contains("histogram")) {
            throw invalid(
                    "write ', with histograms' once, for all steps, behind a list of them", text);
        }
        var parts = TIER.matcher(text);
        if (!parts.matches()) {
            throw invalid("expected an interval, the word after, and an age", text);
        }
        var interval = Durations.parse("interval", parts.group(1));
        if (interval.toNanosPart() != 0 || DAY.toSeconds() % interval.toSeconds() != 0) {
            throw invalid("the interval must be whole seconds that divide a day", text);
        }
        var age = ThinningOptions.parseAge(parts.group(2));
        if (age.compareTo(interval) < 0) {
            throw invalid("the age must not be shorter than the interval", text);
        }
        return new Tier(interval, age);
    }

    private static boolean canFollow(Tier tier, Tier before) {
        return tier.age.compareTo(before.age) > 0
                && tier.interval.compareTo(before.interval) > 0
                && tier.interval.toSeconds() % before.interval.toSeconds() == 0;
    }

    private static TerraneException invalid(String reason, String text) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s, as in downsample = '5m after 7d, 1h after 90d': %s",
                reason,
                TerraneException.quoted(text));
    }

    /// The interval for samples of this age; empty if they stay whole.
    public Optional<Duration> intervalAt(Duration age) {
        return tiers.reversed().stream()
                .filter(tier -> tier.age.compareTo(age) <= 0)
                .map(Tier::interval)
                .findFirst();
    }
}
