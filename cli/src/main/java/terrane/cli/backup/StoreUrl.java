package terrane.cli.backup;

import terrane.cli.config.SettingKey;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.List;
import java.util.regex.Pattern;

/// Reads the name of a store on the command line.
final class StoreUrl {
    static final String FORMS = "s3://bucket/prefix, azblob://container/prefix, or a folder";

    private static final Pattern URL =
            Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://(([^/]*)/?(.*))");

    private StoreUrl() {}

    /// Returns the settings `storage.*` that lead to the store, each as `key=value`.
    ///
    /// @throws TerraneException.Rejected for an unknown scheme, which must not become a folder
    static List<String> settings(String target) {
        var url = URL.matcher(target);
        if (!url.matches()) {
            return folder(target);
        }
        return switch (url.group(1)) {
            case "file" -> folder(url.group(2));
            case "s3" ->
                    List.of(
                            set(SettingKey.STORAGE_KIND, "s3"),
                            set(SettingKey.S3_BUCKET, url.group(3)),
                            set(SettingKey.S3_PREFIX, url.group(4)));
            case "azblob" ->
                    List.of(
                            set(SettingKey.STORAGE_KIND, "azblob"),
                            set(SettingKey.AZBLOB_CONTAINER, url.group(3)),
                            set(SettingKey.AZBLOB_ROOT, url.group(4)));
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "no such kind of store; write %s: scheme=%s",
                            FORMS,
                            url.group(1));
        };
    }

    private static List<String> folder(String path) {
        return List.of(set(SettingKey.STORAGE_KIND, "local"), set(SettingKey.STORAGE_FOLDER, path));
    }

    private static String set(SettingKey key, String value) {
        return key.key() + "=" + value;
    }
}
