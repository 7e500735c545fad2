package terrane.metasrv.live;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the text format of Prometheus.
final class MetricsText {
    private MetricsText() {}

    /// Returns the values by name and labels, as the text has them: `a_total{region_id="7"}`.
    /// Ignores lines that it cannot read, because another version of Terrane may have written them.
    ///
    /// @param prefixes of the names that are wanted
    static Map<String, Double> parse(String text, List<String> prefixes) {
        var values = new HashMap<String, Double>();
        int end;
        for (int start = 0; start < text.length(); start = end + 1) {
            end = text.indexOf('\n', start);
            end = end < 0 ? text.length() : end;
            if (isWanted(text, start, prefixes)) {
                // A label may contain a blank; a value does not.
                int blank = text.lastIndexOf(' ', end - 1);
                if (blank > start) {
                    add(text.substring(start, blank), text.substring(blank + 1, end), values);
                }
            }
        }
        return values;
    }

    private static boolean isWanted(String text, int start, List<String> prefixes) {
        for (var prefix : prefixes) {
            if (text.startsWith(prefix, start)) {
                return true;
            }
        }
        return false;
    }

    private static void add(String name, String number, Map<String, Double> values) {
        try {
            values.put(name, Double.valueOf(number.replace("Inf", "Infinity")));
        } catch (NumberFormatException _) {
            values.remove(name);
        }
    }
}
