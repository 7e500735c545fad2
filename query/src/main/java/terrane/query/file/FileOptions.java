package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.IsoTimeParser;
import terrane.query.value.TimeZones;

import java.nio.charset.Charset;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The options that a user has given for a file. [#with] checks each value.
///
/// @param values in their normal forms
/// @param areFlags whether messages name options as `--time-unit s` instead of `TIME_UNIT = 's'`
public record FileOptions(SortedMap<FileOption, String> values, boolean areFlags) {
    public static final FileOptions NONE = new FileOptions(new TreeMap<>(), false);

    /// Stands between the names of a list of columns, as no name has it.
    public static final String NAME_SEPARATOR = "\0";

    private static final Map<String, String> SYNONYMS =
            Map.ofEntries(
                    Map.entry("jsonl", "json"),
                    Map.entry("ndjson", "json"),
                    Map.entry("gz", "gzip"),
                    Map.entry("zst", "zstd"),
                    Map.entry("bz2", "bzip2"),
                    Map.entry("uncompressed", "none"),
                    Map.entry("on", "true"),
                    Map.entry("1", "true"),
                    Map.entry("off", "false"),
                    Map.entry("0", "false"),
                    Map.entry("second", "s"),
                    Map.entry("seconds", "s"),
                    Map.entry("millisecond", "ms"),
                    Map.entry("milliseconds", "ms"),
                    Map.entry("microsecond", "us"),
                    Map.entry("microseconds", "us"),
                    Map.entry("nanosecond", "ns"),
                    Map.entry("nanoseconds", "ns"));

    public FileOptions {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /// The same options, for the command line.
    public FileOptions asFlags() {
        return new FileOptions(values, true);
    }

    /// @throws TerraneException.Rejected if the option cannot have this value
    public FileOptions with(FileOption option, String value) {
        var all = new TreeMap<>(values);
        all.put(option, normal(option, value));
        return new FileOptions(all, areFlags);
    }

    /// As [#with], unless the option is given.
    public FileOptions withDefault(FileOption option, String value) {
        return has(option) ? this : with(option, value);
    }

    private String normal(FileOption option, String value) {
        return switch (option) {
            case FORMAT -> oneOf(option, value, "parquet orc csv tsv json text mysql binary");
            case COMPRESSION_TYPE -> oneOf(option, value, "gzip zstd bzip2 xz none");
            case HEADER -> oneOf(option, value, "true false match");
            case SKIP_BAD_RECORDS, STRICT_HEADERS, ALLOW_MISSING_KEYS, SPREADSHEET ->
                    oneOf(option, value, "true false");
            case TIME_UNIT -> oneOf(option, value, "s ms us ns excel");
            case BINARY_FORMAT -> oneOf(option, value, "escape hex raw");
            case DELIMITER ->
                    value.matches("(?i)\\\\t|tab")
                            ? "\t"
                            : matching(option, value, "[^\r\n]{1,8}", "1 to 8 characters");
            case QUOTE, ESCAPE ->
                    matching(option, value, "[!-~]?", "one character of ASCII, or empty");
            case DECIMAL_SEPARATOR -> matching(option, value, "[.,]", "'.' or ','");
            case THOUSANDS_SEPARATOR ->
                    matching(option, value, "[.,' _]", "one of . , ' _ or a blank");
            case SKIP_LINES -> matching(option, value, "[0-9]{1,9}", "a number of lines");
            case PARALLELISM -> matching(option, value, "[1-9][0-9]{0,5}", "a number from 1");
            case ENCODING -> charset(value).name();
            case TIME_ZONE -> TimeZones.parse(value).getId();
            case START_TIME, END_TIME ->
                    IsoTimeParser.parseInstant(value)
                            .map(_ -> value)
                            .orElseThrow(() ->
                                    invalid(option, value, "a time such as '2026-03-04 10:00:00'"));
            case TIMESTAMP_FORMAT, DATE_FORMAT, TIME_FORMAT ->
                    matching(option, value, "(?s).*%.*", "a format such as '%d.%m.%Y %H:%M:%S'");
            case PATTERN, NULL, FORCE_NULL, FORCE_NOT_NULL, FORCE_QUOTE -> value;
        };
    }

    private String oneOf(FileOption option, String value, String choices) {
        var lower = value.strip().toLowerCase(Locale.ROOT);
        var word = SYNONYMS.getOrDefault(lower, lower);
        if (!List.of(choices.split(" ")).contains(word)) {
            throw invalid(option, value, "one of " + choices.replace(" ", ", "));
        }
        return word;
    }

    private String matching(FileOption option, String value, String pattern, String expected) {
        if (!value.matches(pattern)) {
            throw invalid(option, value, expected);
        }
        return value;
    }

    /// Also takes the names of PostgreSQL and MySQL.
    private Charset charset(String name) {
        var known =
                name.replaceFirst("(?i)^(utf-?8(mb[34]|-sig|-bom)?|unicode)$", "UTF-8")
                        .replaceFirst("(?i)^win(\\d+)$", "windows-$1")
                        .replaceFirst("(?i)^latin[-_](\\d)$", "latin$1");
        try {
            return Charset.forName(known);
        } catch (IllegalArgumentException e) {
            throw invalid(
                    FileOption.ENCODING, name, "a name such as utf-8, utf-16le or windows-1252");
        }
    }

    private TerraneException invalid(FileOption option, String value, String expected) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s must be %s, not %s",
                label(option),
                expected,
                TerraneException.quoted(value));
    }

    /// @throws TerraneException.Rejected if an option means nothing for the format, or two options
    ///   contradict each other
    public void checkFor(FileFormat format) {
        for (var option : values.keySet()) {
            if (!option.isFor(format)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "%s does not apply to the format %s; leave it out, or set %s",
                        label(option),
                        format.name().toLowerCase(Locale.ROOT),
                        label(FileOption.FORMAT));
            }
        }
        checkDiffer(FileOption.THOUSANDS_SEPARATOR, FileOption.DECIMAL_SEPARATOR, ".");
        checkDiffer(FileOption.DELIMITER, FileOption.QUOTE, "\"");
    }

    private void checkDiffer(FileOption one, FileOption other, String otherDefault) {
        if (text(other).orElse(otherDefault).equals(values.get(one))) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s and %s are both %s; set them to different characters",
                    label(one),
                    label(other),
                    TerraneException.quoted(text(one).orElseThrow()));
        }
    }

    /// The name of an option for a message.
    public String label(FileOption option) {
        return areFlags
                ? "--" + option.name().toLowerCase(Locale.ROOT).replace('_', '-')
                : option.name();
    }

    /// An option with a value, as the user would write it.
    public String example(FileOption option, String value) {
        if (areFlags) {
            return label(option) + (value.equals("true") ? "" : " '" + value + "'");
        }
        return "%s = '%s'".formatted(label(option), value);
    }

    public boolean has(FileOption option) {
        return values.containsKey(option);
    }

    /// The value in its normal form: words in lower case, and the first of their synonyms.
    public Optional<String> text(FileOption option) {
        return Optional.ofNullable(values.get(option));
    }

    public boolean isOn(FileOption option) {
        return "true".equals(values.get(option));
    }

    /// Whether an option that lists columns has this one, or `*`.
    public boolean lists(FileOption option, String column) {
        return text(option)
                .map(names -> List.of(names.split(NAME_SEPARATOR, -1)))
                .filter(names -> names.contains(column) || names.contains("*"))
                .isPresent();
    }

    public Optional<FileFormat> format() {
        return text(FileOption.FORMAT)
                .map(name -> FileFormat.valueOf(name.toUpperCase(Locale.ROOT)));
    }

    public boolean hasHeader(FileFormat format) {
        return text(FileOption.HEADER)
                .map(value -> !value.equals("false"))
                .orElse(format == FileFormat.CSV || format == FileFormat.TSV);
    }

    /// What stands for NULL, without quotes.
    public String nullText(FileFormat format) {
        return text(FileOption.NULL)
                .orElse(format == FileFormat.TEXT || format == FileFormat.MYSQL ? "\\N" : "");
    }

    public Optional<Charset> encoding() {
        return text(FileOption.ENCODING).map(Charset::forName);
    }

    /// Of times without an offset.
    public ZoneId zone() {
        return text(FileOption.TIME_ZONE).map(ZoneId::of).orElse(ZoneOffset.UTC).normalized();
    }

    /// @param option [FileOption#START_TIME] or [FileOption#END_TIME]
    public Optional<Instant> time(FileOption option) {
        return text(option).flatMap(time -> IsoTimeParser.parseInstant(time, zone()));
    }
}
