package terrane.query.export;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.text.Packing;

import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Set;

/// What a file's name and the options say about its form. An option counts more than the name.
///
/// @param packing of the whole file, but of the pages in Parquet
public record ExportFormat(FileFormat format, Packing packing, FileOptions options) {
    private static final Set<FileFormat> FORMATS =
            Set.of(FileFormat.PARQUET, FileFormat.CSV, FileFormat.TSV, FileFormat.JSON);

    /// @throws TerraneException.Rejected if an option does not fit the format or the others
    public static ExportFormat of(String path, FileOptions options) {
        var byName = FileFormat.ofFileName(path).filter(FORMATS::contains);
        var format = options.format().or(() -> byName).orElse(FileFormat.PARQUET);
        options.checkFor(format);
        var packing =
                Packing.named(
                        options.text(FileOption.COMPRESSION_TYPE)
                                .orElse(path.substring(path.lastIndexOf('.') + 1)));
        var export = new ExportFormat(format, packing, options);
        export.check();
        return export;
    }

    private void check() {
        if (!FORMATS.contains(format)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "FORMAT of a written file is parquet, csv, tsv or json");
        }
        if (format == FileFormat.PARQUET) {
            var _ = parquetCodec();
            refuse(
                    "is for text, and Parquet has types; leave it out, or set FORMAT",
                    FileOption.TIMESTAMP_FORMAT,
                    FileOption.DATE_FORMAT,
                    FileOption.TIME_FORMAT,
                    FileOption.TIME_UNIT,
                    FileOption.TIME_ZONE,
                    FileOption.BINARY_FORMAT);
            refuse("is for CSV; leave it out, or set FORMAT", FileOption.DECIMAL_SEPARATOR);
            return;
        }
        if (format == FileFormat.JSON) {
            refuse("is for CSV; leave it out, or set FORMAT", FileOption.DECIMAL_SEPARATOR);
        } else {
            var _ = new CsvRecords(format, options);
        }
        if (options.has(FileOption.TIMESTAMP_FORMAT)) {
            refuse("contradicts TIMESTAMP_FORMAT; leave one out", FileOption.TIME_UNIT);
        }
        if (!options.encoding().map(Charset::canEncode).orElse(true)) {
            refuse("can only be read; choose another", FileOption.ENCODING);
        }
        var _ = new ExportTimes(options);
    }

    private void refuse(String reason, FileOption... refused) {
        for (var option : refused) {
            if (options.has(option)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT, "%s %s", options.label(option), reason);
            }
        }
    }

    /// Such as `.csv.gz`.
    public String extension() {
        return "."
                + format.name().toLowerCase(Locale.ROOT)
                + (format == FileFormat.PARQUET ? "" : packing.extension());
    }

    /// As DuckDB names it.
    String parquetCodec() {
        return switch (packing) {
            case NONE -> options.has(FileOption.COMPRESSION_TYPE) ? "uncompressed" : "zstd";
            case GZIP -> "gzip";
            case ZSTD -> "zstd";
            case BZIP2, XZ ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "bzip2 and xz are for CSV and JSON; set FORMAT, or compress Parquet"
                                    + " with gzip or zstd");
        };
    }
}
