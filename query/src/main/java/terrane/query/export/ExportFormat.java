package terrane.query.export;

import com.github.luben.zstd.ZstdOutputStream;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPOutputStream;

/// What a file's name and the options say about its form. An option counts more than the name.
///
/// @param packing of the whole file, but of the pages in Parquet
public record ExportFormat(FileFormat format, Packing packing, FileOptions options) {
    private static final int BUFFER_BYTES = 1 << 16;

    private static final Set<FileFormat> FORMATS =
            Set.of(FileFormat.PARQUET, FileFormat.CSV, FileFormat.TSV, FileFormat.JSON);

    public enum Packing {
        NONE(""),
        GZIP(".gz"),
        ZSTD(".zst");

        private final String extension;

        Packing(String extension) {
            this.extension = extension;
        }

        OutputStream pack(OutputStream out) throws IOException {
            return switch (this) {
                case NONE -> out;
                case GZIP -> new GZIPOutputStream(out, BUFFER_BYTES);
                case ZSTD -> new ZstdOutputStream(out).setChecksum(true);
            };
        }
    }

    /// @throws TerraneException.Rejected if an option does not fit the format or the others
    public static ExportFormat of(String path, FileOptions options) {
        var format =
                options.format().or(() -> FileFormat.ofFileName(path)).orElse(FileFormat.PARQUET);
        options.checkFor(format);
        var packing =
                packing(
                        options.text(FileOption.COMPRESSION_TYPE)
                                .orElse(path.substring(path.lastIndexOf('.') + 1)));
        var export = new ExportFormat(format, packing, options);
        export.check();
        return export;
    }

    private static Packing packing(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "gz", "gzip" -> Packing.GZIP;
            case "zst", "zstd" -> Packing.ZSTD;
            case "bz2", "bzip2", "xz" ->
                    throw TerraneException.rejected(
                            ErrorCode.UNSUPPORTED,
                            "COPY TO does not write %s; choose gzip (.gz) or zstd (.zst)",
                            name);
            default -> Packing.NONE;
        };
    }

    private void check() {
        if (!FORMATS.contains(format)) {
            refuse("of a written file is parquet, csv, tsv or json", FileOption.FORMAT);
        }
        if (format == FileFormat.PARQUET) {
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
                + (format == FileFormat.PARQUET ? "" : packing.extension);
    }

    /// As DuckDB names it.
    String parquetCodec() {
        return switch (packing) {
            case NONE -> options.has(FileOption.COMPRESSION_TYPE) ? "uncompressed" : "zstd";
            case GZIP -> "gzip";
            case ZSTD -> "zstd";
        };
    }
}
