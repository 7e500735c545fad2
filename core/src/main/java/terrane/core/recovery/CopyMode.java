package terrane.core.recovery;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

/// What the metasrv leader keeps of the catalog on shared storage.
public enum CopyMode {
    ALL,
    /// Without users, roles, password verifiers and tokens.
    WITHOUT_USERS,
    OFF;

    /// @param parameter the name of the setting, for the error message
    public static CopyMode parse(String parameter, String text) {
        return switch (text) {
            case "all" -> ALL;
            case "without-users" -> WITHOUT_USERS;
            case "off" -> OFF;
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "%s must be all, without-users or off, not %s",
                            parameter,
                            TerraneException.quoted(text));
        };
    }
}
