package terrane.cli.importing.run;

import java.util.List;
import java.util.Locale;

/// How much the source has for one table, and how much Terrane has.
///
/// @param name such as `public.cpu`
/// @param unit such as `rows` or `samples`
/// @param reasons why Terrane rightly has more or fewer
public record CountComparison(
        String name, String unit, long inSource, long inTerrane, List<Reason> reasons) {
    /// @param change positive if Terrane has more for this reason
    /// @param text follows the number: `were there before`
    public record Reason(long change, String text) {}

    public CountComparison {
        reasons = reasons.stream().filter(reason -> reason.change() != 0).toList();
    }

    public CountComparison(String name, String unit, long inSource, long inTerrane) {
        this(name, unit, inSource, inTerrane, List.of());
    }

    /// A count for people: `1,234`.
    public static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /// How many more Terrane has than the reasons account for; negative if some are missing.
    public long unexplained() {
        return inTerrane - inSource - reasons.stream().mapToLong(Reason::change).sum();
    }
}
