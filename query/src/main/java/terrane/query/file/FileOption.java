package terrane.query.file;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The options of COPY.
public enum FileOption {
    FORMAT(Use.BOTH, Scope.ANY),
    PATTERN(Use.READ, Scope.ANY),
    COMPRESSION_TYPE(Use.BOTH, Scope.ANY, "compression"),
    HEADER(Use.BOTH, Scope.DELIMITED, "headers", "has_header"),
    DELIMITER(Use.BOTH, Scope.DELIMITED, "delim", "sep", "separator"),
    QUOTE(Use.BOTH, Scope.DELIMITED),
    ESCAPE(Use.BOTH, Scope.DELIMITED),
    NULL(Use.BOTH, Scope.DELIMITED, "null_text", "nullstr"),
    ENCODING(Use.BOTH, Scope.TEXT),
    DECIMAL_SEPARATOR(Use.BOTH, Scope.ANY),
    THOUSANDS_SEPARATOR(Use.READ, Scope.ANY),
    TIMESTAMP_FORMAT(Use.BOTH, Scope.ANY),
    DATE_FORMAT(Use.BOTH, Scope.ANY),
    TIME_FORMAT(Use.BOTH, Scope.ANY),
    TIME_UNIT(Use.BOTH, Scope.ANY, "timestamp_unit"),
    TIME_ZONE(Use.BOTH, Scope.ANY, "timezone"),
    BINARY_FORMAT(Use.BOTH, Scope.ANY),
    START_TIME(Use.BOTH, Scope.ANY),
    END_TIME(Use.BOTH, Scope.ANY),
    SKIP_LINES(Use.READ, Scope.DELIMITED, "skip"),
    SKIP_BAD_RECORDS(Use.READ, Scope.ANY),
    STRICT_HEADERS(Use.READ, Scope.ANY),
    ALLOW_MISSING_KEYS(Use.READ, Scope.ANY),
    FORCE_NULL(Use.READ, Scope.DELIMITED),
    FORCE_NOT_NULL(Use.READ, Scope.DELIMITED),
    FORCE_QUOTE(Use.WRITE, Scope.DELIMITED),
    SPREADSHEET(Use.BOTH, Scope.DELIMITED),
    PARALLELISM(Use.BOTH, Scope.ANY);

    private enum Use {
        READ,
        WRITE,
        BOTH
    }

    private enum Scope {
        DELIMITED,
        TEXT,
        ANY
    }

    private final Use use;
    private final Scope scope;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> aliases;

    FileOption(Use use, Scope scope, String... aliases) {
        this.use = use;
        this.scope = scope;
        this.aliases = List.of(aliases);
    }

    /// Finds an option by its name or that of another database, in any letter case.
    public static Optional<FileOption> named(String name) {
        return Arrays.stream(values())
                .filter(each ->
                        each.name().equalsIgnoreCase(name)
                                || each.aliases.contains(name.toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    public boolean isForReading() {
        return use != Use.WRITE;
    }

    public boolean isForWriting() {
        return use != Use.READ;
    }

    boolean isFor(FileFormat format) {
        return switch (scope) {
            case DELIMITED -> format.isDelimited();
            case TEXT -> format.isDelimited() || format == FileFormat.JSON;
            case ANY -> true;
        };
    }
}
