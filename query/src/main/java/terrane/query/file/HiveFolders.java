package terrane.query.file;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// Reads the paths of Hive, Spark and pyarrow, whose folders hold values: `host=a/part-0.parquet`.
public final class HiveFolders {
    /// The value that stands for NULL.
    static final String NULL = "__HIVE_DEFAULT_PARTITION__";

    /// What writers and operating systems leave beside the data.
    private static final Pattern NO_DATA =
            Pattern.compile(
                    "(?:^|/)(?:\\.|(?:_SUCCESS|_metadata|_common_metadata|_temporary|__MACOSX"
                        + "|Thumbs\\.db|desktop\\.ini)(?:/|$)|_(?:started|committed)_\\d|~\\$)");

    private HiveFolders() {}

    /// @param path below the folder that the user has named, with slashes
    public static boolean isData(String path) {
        return !NO_DATA.matcher(path).find();
    }

    /// The values by the names of their columns. Of two folders with one name, the inner counts.
    ///
    /// @param path of a file, with slashes
    public static Map<String, String> values(String path) {
        var values = new LinkedHashMap<String, String>();
        var parts = path.split("/", -1);
        for (int i = 0; i < parts.length - 1; i++) {
            int equals = parts[i].indexOf('=');
            if (equals > 0) {
                values.put(
                        decoded(parts[i].substring(0, equals)),
                        decoded(parts[i].substring(equals + 1)));
            }
        }
        return values;
    }

    private static String decoded(String text) {
        var escaped = text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
        var plain = URLDecoder.decode(escaped, StandardCharsets.UTF_8);
        return plain.indexOf('\uFFFD') < 0 ? plain : text;
    }
}
