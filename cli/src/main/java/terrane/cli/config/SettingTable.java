package terrane.cli.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Describes settings for people, in the help of a command and in the manual.
public final class SettingTable {
    private static final int WIDTH = 78;
    private static final String INDENT = "      ";

    private static final Map<String, String> GROUPS = groupTitles();

    private static Map<String, String> groupTitles() {
        var titles = new LinkedHashMap<String, String>();
        titles.put("kafka", "Kafka");
        titles.put("wal", "The log");
        titles.put("storage", "Shared storage");
        titles.put("metasrv", "Metasrv");
        titles.put("drop", "Dropped tables");
        titles.put("lease", "Leases");
        titles.put("failover", "Failover");
        titles.put("http", "HTTP");
        titles.put("security", "Users");
        titles.put("tls", "TLS");
        titles.put("datanode", "Datanode");
        titles.put("frontend", "Frontend");
        titles.put("broker", "Broker");
        return titles;
    }

    private SettingTable() {}

    /// Returns a text for a terminal. Percent signs are doubled, because picocli formats the text.
    public static String help(List<SettingKey> settings) {
        var text = new StringBuilder("%nSettings:%n");
        for (var setting : settings) {
            text.append("  ").append(setting.key());
            if (!setting.fallback().isEmpty()) {
                text.append(" = ").append(setting.fallback().replace("%", "%%"));
            }
            text.append("%n");
            for (var line : wrapped(setting.description())) {
                text.append(INDENT).append(line.replace("%", "%%")).append("%n");
            }
        }
        return text.toString();
    }

    private static List<String> wrapped(String text) {
        var lines = new ArrayList<String>();
        var line = new StringBuilder();
        for (var word : text.split(" ", -1)) {
            if (!line.isEmpty() && INDENT.length() + line.length() + word.length() >= WIDTH) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }

    /// Returns the tables of `docs/operating/settings.md`.
    public static String markdown() {
        var text = new StringBuilder();
        GROUPS.forEach((group, title) -> {
            text.append("## ").append(title).append("\n\n");
            text.append("| setting | default | meaning |\n| --- | --- | --- |\n");
            SettingKey.of(group).forEach(setting -> text.append(row(setting)));
            text.append('\n');
        });
        return text.toString().stripTrailing() + "\n";
    }

    private static String row(SettingKey setting) {
        var fallback = setting.fallback().isEmpty() ? "" : "`" + setting.fallback() + "`";
        return "| `%s` | %s | %s |\n"
                .formatted(setting.key(), fallback, setting.description().replace("|", "\\|"));
    }

    /// The groups that the manual shows.
    static Set<String> groups() {
        return GROUPS.keySet();
    }
}
