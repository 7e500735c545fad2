package terrane.cli.bench;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Rows of TSBS' cpu-only workload in line protocol: ten tags and ten fields for each host.
///
/// The text is built once, and [#at] only changes its times. So a benchmark that sends it again and
/// again spends next to nothing on making rows. For one thread.
final class TsbsCpuData {
    static final List<String> TAGS =
            List.of(
                    "hostname",
                    "region",
                    "datacenter",
                    "rack",
                    "os",
                    "arch",
                    "team",
                    "service",
                    "service_version",
                    "service_environment");

    static final String[] FIELDS = {
        "usage_user", "usage_system", "usage_idle", "usage_nice", "usage_iowait",
        "usage_irq", "usage_softirq", "usage_steal", "usage_guest", "usage_guest_nice"
    };
    private static final String[] REGIONS = {"eu-west-1", "us-east-1", "ap-southeast-2"};
    private static final String[] SYSTEMS = {"Ubuntu16.10", "Ubuntu16.04LTS", "Ubuntu15.10"};
    private static final String[] TEAMS = {"LON", "NYC", "SF", "CHI"};
    private static final String[] ENVIRONMENTS = {"production", "staging", "test"};

    /// A prime, so that the values of neighbouring hosts differ.
    private static final long HOST_STRIDE = 7_919;

    /// Enough for milliseconds until the year 2286.
    private static final int TIME_DIGITS = 13;

    private final byte[] lines;
    private final int[] timeOffsets;

    /// @param tick selects the values of the fields; each host has the same tags at every tick
    TsbsCpuData(String table, int firstHost, int hosts, long tick) {
        var text = new StringBuilder();
        var offsets = new ArrayList<Integer>();
        for (int host = firstHost; host < firstHost + hosts; host++) {
            text.append(table);
            appendTags(text, host);
            appendFields(text, host, tick);
            offsets.add(text.length());
            text.repeat('0', TIME_DIGITS).append('\n');
        }
        this.lines = text.toString().getBytes(StandardCharsets.US_ASCII);
        this.timeOffsets = offsets.stream().mapToInt(Integer::intValue).toArray();
    }

    static void appendTags(StringBuilder text, int host) {
        var region = pick(REGIONS, host);
        var values =
                List.of(
                        "host_" + host,
                        region,
                        region + (char) ('a' + host % 3),
                        host % 100,
                        pick(SYSTEMS, host / 3),
                        host % 2 == 0 ? "x64" : "x86",
                        pick(TEAMS, host / 7),
                        host % 20,
                        host % 2,
                        pick(ENVIRONMENTS, host / 5));
        for (int i = 0; i < TAGS.size(); i++) {
            text.append(',').append(TAGS.get(i)).append('=').append(values.get(i));
        }
    }

    private static String pick(String[] from, int number) {
        return from[number % from.length];
    }

    /// Percentages with one decimal place.
    private static void appendFields(StringBuilder text, int host, long tick) {
        for (int i = 0; i < FIELDS.length; i++) {
            long tenths = Math.floorMod((host + 1) * HOST_STRIDE + tick * (i + 3) + i * 37L, 1_000);
            text.append(i == 0 ? ' ' : ',').append(FIELDS[i]).append('=');
            text.append(tenths / 10).append('.').append(tenths % 10);
        }
        text.append(' ');
    }

    int rowCount() {
        return timeOffsets.length;
    }

    /// Gives all rows this time.
    ///
    /// @return one line for each host; valid until the next call
    byte[] at(long millis) {
        for (int offset : timeOffsets) {
            long rest = millis;
            for (int digit = TIME_DIGITS - 1; digit >= 0; digit--) {
                lines[offset + digit] = (byte) ('0' + rest % 10);
                rest /= 10;
            }
        }
        return lines;
    }

    /// The clause that divides a table by host.
    ///
    /// @param first the first host of each region but the first region
    static String partitions(List<String> first) {
        var rules = new ArrayList<String>();
        rules.add("hostname < '%s'".formatted(first.getFirst()));
        for (int i = 1; i < first.size(); i++) {
            rules.add(
                    "hostname >= '%s' AND hostname < '%s'"
                            .formatted(first.get(i - 1), first.get(i)));
        }
        rules.add("hostname >= '%s'".formatted(first.getLast()));
        return " PARTITION ON COLUMNS (hostname) (%s)".formatted(String.join(", ", rules));
    }
}
