package terrane.query.file;

import terrane.query.text.Packing;

import java.util.Locale;
import java.util.Optional;

/// The forms of files that COPY reads and writes.
public enum FileFormat {
    PARQUET,
    /// Only for reading.
    ORC,
    CSV,
    /// CSV with tabs.
    TSV,
    /// One object after the other; reading also takes an array of objects.
    JSON,
    /// PostgreSQL's text format: tabs, escapes with a backslash, `\N` for NULL, and no header.
    TEXT,
    /// What `LOAD DATA` reads: as [#TEXT], with MySQL's escapes and perhaps with quotes.
    MYSQL,
    /// PostgreSQL's binary format, which only its protocol carries.
    BINARY;

    /// Whether a row is a line of fields.
    public boolean isDelimited() {
        return this == CSV || this == TSV || this == TEXT || this == MYSQL;
    }

    /// The format that the end of a file's name stands for, also before `.gz` and the like.
    public static Optional<FileFormat> ofFileName(String name) {
        var plain = name.toLowerCase(Locale.ROOT).replaceFirst(Packing.EXTENSIONS + "$", "");
        return switch (plain.substring(plain.lastIndexOf('.') + 1)) {
            case "parquet", "pq" -> Optional.of(PARQUET);
            case "orc" -> Optional.of(ORC);
            case "csv" -> Optional.of(CSV);
            case "tsv", "tab" -> Optional.of(TSV);
            case "json", "jsonl", "ndjson" -> Optional.of(JSON);
            default -> Optional.empty();
        };
    }
}
