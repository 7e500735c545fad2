package terrane.cli.importing.file;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/// The options of COPY FROM as flags, under the names by which [FileOptions#label] asks for them.
public final class FileFlags {
    @ArgGroup(exclusive = false, validate = false, heading = "%nHow files are read:%n")
    private Group group = new Group();

    private static final class Group {
        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description = "csv, tsv, json, parquet or orc; default: by the file")
        private Optional<String> format = Optional.empty();

        @Option(
                names = "--pattern",
                paramLabel = "REGEX",
                description = "of a folder, only the files whose path below it has this pattern")
        private Optional<String> pattern = Optional.empty();

        @Option(
                names = "--header",
                paramLabel = "true|false",
                description = "whether the first row has the names of the columns; default true")
        private Optional<String> header = Optional.empty();

        @Option(
                names = "--delimiter",
                paramLabel = "TEXT",
                description = "between fields; default: comma, semicolon or tab, by the header")
        private Optional<String> delimiter = Optional.empty();

        @Option(names = "--quote", paramLabel = "CHAR", description = "around a field; default \"")
        private Optional<String> quote = Optional.empty();

        @Option(
                names = "--escape",
                paramLabel = "CHAR",
                description = "before a quote within a field; default: the quote itself")
        private Optional<String> escape = Optional.empty();

        @Option(
                names = "--null",
                paramLabel = "TEXT",
                description = "what stands for NULL, such as N/A; default: an empty field")
        private Optional<String> nullText = Optional.empty();

        @Option(
                names = "--encoding",
                paramLabel = "NAME",
                description = "such as windows-1252; default UTF-8, or what a byte order mark says")
        private Optional<String> encoding = Optional.empty();

        @Option(
                names = "--decimal-separator",
                paramLabel = "CHAR",
                description = "a point or a comma; default: a point")
        private Optional<String> decimalSeparator = Optional.empty();

        @Option(
                names = "--thousands-separator",
                paramLabel = "CHAR",
                description = "between groups of digits; default: none")
        private Optional<String> thousandsSeparator = Optional.empty();

        @Option(
                names = "--timestamp-format",
                paramLabel = "FORMAT",
                description = "of times, such as '%%d.%%m.%%Y %%H:%%M'; default ISO 8601")
        private Optional<String> timestampFormat = Optional.empty();

        @Option(
                names = "--date-format",
                paramLabel = "FORMAT",
                description = "of days, such as '%%m/%%d/%%Y'; default ISO 8601")
        private Optional<String> dateFormat = Optional.empty();

        @Option(
                names = "--time-unit",
                paramLabel = "UNIT",
                description = "of times that are numbers: s, ms, us or ns since 1970, or excel")
        private Optional<String> timeUnit = Optional.empty();

        @Option(
                names = "--time-zone",
                paramLabel = "ZONE",
                description = "of times without an offset, such as Europe/Paris; default UTC")
        private Optional<String> timeZone = Optional.empty();

        @Option(
                names = "--binary-format",
                paramLabel = "FORMAT",
                description = "of binary values in text: escape, hex or raw")
        private Optional<String> binaryFormat = Optional.empty();

        @Option(
                names = "--start-time",
                paramLabel = "TIME",
                description = "only rows from this time on")
        private Optional<String> startTime = Optional.empty();

        @Option(
                names = "--end-time",
                paramLabel = "TIME",
                description = "only rows before this time")
        private Optional<String> endTime = Optional.empty();

        @Option(
                names = "--skip-lines",
                paramLabel = "N",
                description = "lines to pass over before the header")
        private Optional<String> skipLines = Optional.empty();

        @Option(
                names = "--skip-bad-records",
                description =
                        "leave out rows that cannot be read, and count them, instead of stopping")
        private boolean skipBadRecords;

        @Option(
                names = "--strict-headers",
                description = "refuse a file whose columns are not exactly those of the table")
        private boolean strictHeaders;

        @Option(
                names = "--allow-missing-keys",
                description = "take a file that lacks a tag of the table")
        private boolean allowMissingKeys;
    }

    /// @throws terrane.core.TerraneException.Rejected if a flag cannot have its value
    public FileOptions options() {
        Map<FileOption, Optional<String>> given = new EnumMap<>(FileOption.class);
        given.put(FileOption.FORMAT, group.format);
        given.put(FileOption.PATTERN, group.pattern);
        given.put(FileOption.HEADER, group.header);
        given.put(FileOption.DELIMITER, group.delimiter);
        given.put(FileOption.QUOTE, group.quote);
        given.put(FileOption.ESCAPE, group.escape);
        given.put(FileOption.NULL, group.nullText);
        given.put(FileOption.ENCODING, group.encoding);
        given.put(FileOption.DECIMAL_SEPARATOR, group.decimalSeparator);
        given.put(FileOption.THOUSANDS_SEPARATOR, group.thousandsSeparator);
        given.put(FileOption.TIMESTAMP_FORMAT, group.timestampFormat);
        given.put(FileOption.DATE_FORMAT, group.dateFormat);
        given.put(FileOption.TIME_UNIT, group.timeUnit);
        given.put(FileOption.TIME_ZONE, group.timeZone);
        given.put(FileOption.BINARY_FORMAT, group.binaryFormat);
        given.put(FileOption.START_TIME, group.startTime);
        given.put(FileOption.END_TIME, group.endTime);
        given.put(FileOption.SKIP_LINES, group.skipLines);
        given.put(FileOption.SKIP_BAD_RECORDS, ifOn(group.skipBadRecords));
        given.put(FileOption.STRICT_HEADERS, ifOn(group.strictHeaders));
        given.put(FileOption.ALLOW_MISSING_KEYS, ifOn(group.allowMissingKeys));
        var options = FileOptions.NONE.asFlags();
        for (var flag : given.entrySet()) {
            if (flag.getValue().isPresent()) {
                options = options.with(flag.getKey(), flag.getValue().get());
            }
        }
        return options;
    }

    private static Optional<String> ifOn(boolean isOn) {
        return isOn ? Optional.of("true") : Optional.empty();
    }
}
