package terrane.cli.role;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageConfig.AzureCredential;

import java.net.URI;
import java.util.Base64;
import java.util.regex.Pattern;

/// Reads and checks `storage.azblob.*`. No message quotes a key or a token.
final class AzblobSettings {
    private static final Pattern ACCOUNT = Pattern.compile("[a-z0-9]{3,24}");
    private static final Pattern CONTAINER =
            Pattern.compile("(?!.*--)[a-z0-9][a-z0-9-]{1,61}[a-z0-9]");

    /// The query of a URL, with a signature among its parameters.
    static final Pattern TOKEN = Pattern.compile("(?=(.*&)?sig=)[\\w%&=.:,+/~-]+");

    private AzblobSettings() {}

    /// @throws TerraneException.Rejected if a setting is missing or wrong
    static StorageConfig.Azblob read(Settings settings) {
        var account =
                name(
                        settings,
                        SettingKey.AZBLOB_ACCOUNT_NAME,
                        ACCOUNT,
                        "3 to 24 small letters and digits");
        var endpoint =
                settings.url(SettingKey.AZBLOB_ENDPOINT)
                        .orElse(URI.create("https://" + account + ".blob.core.windows.net"));
        if (endpoint.getRawQuery() != null) {
            throw rejected(
                    "storage.azblob.endpoint must have no query; put a token into"
                            + " storage.azblob.sas.token");
        }
        return new StorageConfig.Azblob(
                endpoint,
                account,
                name(
                        settings,
                        SettingKey.AZBLOB_CONTAINER,
                        CONTAINER,
                        "3 to 63 small letters, digits and single hyphens"),
                // GreptimeDB's examples begin the root with a slash.
                SharedResources.prefix(
                        settings.text(SettingKey.AZBLOB_ROOT).replaceFirst("^/", "")),
                credential(settings),
                settings.duration(SettingKey.AZBLOB_TIMEOUT));
    }

    private static String name(Settings settings, SettingKey key, Pattern form, String rule) {
        var name = settings.required(key);
        if (!form.matcher(name).matches()) {
            throw rejected(
                    "%s must be %s, not %s"
                            .formatted(key.key(), rule, TerraneException.quoted(name)));
        }
        return name;
    }

    private static AzureCredential credential(Settings settings) {
        var key = settings.text(SettingKey.AZBLOB_ACCOUNT_KEY);
        var token = settings.text(SettingKey.AZBLOB_SAS_TOKEN).replaceFirst("^\\?", "");
        if (key.isEmpty() == token.isEmpty()) {
            throw rejected(
                    "set exactly one of storage.azblob.account.key and storage.azblob.sas.token");
        }
        if (key.isEmpty()) {
            if (!TOKEN.matcher(token).matches()) {
                throw rejected(
                        "storage.azblob.sas.token must be the part of a SAS URL after the question"
                                + " mark, with sig= in it");
            }
            return new AzureCredential.SasToken(token);
        }
        try {
            var _ = Base64.getDecoder().decode(key);
            return new AzureCredential.AccountKey(key);
        } catch (IllegalArgumentException e) {
            throw rejected(
                    "storage.azblob.account.key must be the key alone, in Base64, and no connection"
                            + " string");
        }
    }

    private static TerraneException rejected(String message) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, message, null);
    }
}
