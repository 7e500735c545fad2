package terrane.e2e.kafka;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The examples of `docs/operating/kafka.md`, so that the tests use what operators copy.
final class KafkaManual {
    private KafkaManual() {}

    /// The first example that contains the text.
    static String example(String text) throws IOException {
        var page = Path.of(System.getProperty("terrane.root"), "docs/operating/kafka.md");
        var parts = Files.readString(page).split("```\n", -1);
        for (int i = 1; i < parts.length; i += 2) {
            if (parts[i].contains(text)) {
                return parts[i];
            }
        }
        throw new AssertionError("no example has " + text);
    }

    /// The settings of an example, with its files in another folder.
    static Map<String, String> settings(String text, Path folder) throws IOException {
        return pairs(example(text).replace("/etc/terrane", folder.toString()), "(\\S+) += (.*)");
    }

    static List<String> operations(String user) throws IOException {
        var command =
                Arrays.stream(example("kafka-acls.sh").split("kafka-acls.sh", -1))
                        .filter(each -> each.contains("User:" + user))
                        .findFirst()
                        .orElseThrow();
        return Pattern.compile("--operation (\\w+)")
                .matcher(command)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /// For topics that are made beforehand.
    static Map<String, String> topicSettings() throws IOException {
        return pairs(example("kafka-topics.sh"), " --config (\\S+)=(\\S+)");
    }

    private static Map<String, String> pairs(String text, String pattern) {
        var pairs = new TreeMap<String, String>();
        Pattern.compile(pattern)
                .matcher(text)
                .results()
                .forEach(match -> pairs.put(match.group(1), match.group(2)));
        return pairs;
    }
}
