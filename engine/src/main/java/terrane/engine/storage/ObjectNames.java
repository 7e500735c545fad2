package terrane.engine.storage;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.regex.Pattern;

/// Checks the names of objects. The rules are the same for every store, so that a name that works
/// in a folder also works on S3. They exclude all characters that are special in a path or a URL.
public final class ObjectNames {
    /// S3 allows 1,024 bytes; the configured prefix takes some of them.
    private static final int LENGTH_MAX = 800;

    /// File systems allow 255 bytes; a name gets a suffix while it is downloaded.
    private static final int SEGMENT_MAX = 200;

    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9_=-][A-Za-z0-9_=.-]*");

    private ObjectNames() {}

    /// @return the name
    /// @throws TerraneException.Rejected if an object cannot have this name, for example because it
    ///   contains `..` or is an absolute path
    public static String check(String name) {
        if (name.length() > LENGTH_MAX) {
            throw rejected(name);
        }
        for (String segment : name.split("/", -1)) {
            if (segment.length() > SEGMENT_MAX || !SEGMENT.matcher(segment).matches()) {
                throw rejected(name);
            }
        }
        return name;
    }

    /// @param prefix the beginning of a name up to and including a slash, or empty
    public static String checkPrefix(String prefix) {
        if (!prefix.isEmpty()) {
            check(prefix.endsWith("/") ? prefix.substring(0, prefix.length() - 1) : prefix);
        }
        return prefix;
    }

    /// @param prefix what a store puts before every name
    /// @throws TerraneException.Rejected if it is neither empty nor a name with a slash at its end
    static void checkStorePrefix(String prefix) {
        checkPrefix(prefix);
        if (!prefix.isEmpty() && !prefix.endsWith("/")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "storage prefix must end with a slash: '%s'",
                    prefix);
        }
    }

    private static TerraneException.Rejected rejected(String name) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "not an object name: '%s'; use letters, digits and -_.= in segments that do not"
                        + " start with a dot",
                name);
    }
}
