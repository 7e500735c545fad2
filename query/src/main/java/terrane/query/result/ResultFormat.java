package terrane.query.result;

import org.apache.arrow.vector.types.TimeUnit;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The formats of GreptimeDB's HTTP API.
public enum ResultFormat {
    GREPTIMEDB_V1("greptimedb_v1", "application/json", true),
    INFLUXDB_V1("influxdb_v1", "application/json", true),
    JSON("json", "application/json", false),
    CSV("csv", "text/csv; charset=utf-8", false),
    CSV_WITH_NAMES("csvWithNames", "text/csv; charset=utf-8", false),
    CSV_WITH_NAMES_AND_TYPES("csvWithNamesAndTypes", "text/csv; charset=utf-8", false),
    ARROW("arrow", "application/arrow", false),
    TABLE("table", "text/plain; charset=utf-8", false),
    NULL("null", "text/plain; charset=utf-8", false);

    private final String label;
    private final String contentType;
    private final boolean takesSeveral;

    /// What a client may choose besides the format.
    ///
    /// @param epoch the unit of times in [#INFLUXDB_V1]; empty for that of each column
    /// @param compression of [#ARROW]
    /// @param isForSpreadsheets whether CSV has its texts as [SpreadsheetText]
    public record Options(
            Optional<TimeUnit> epoch, ArrowCompression compression, boolean isForSpreadsheets) {
        public Options(Optional<TimeUnit> epoch, ArrowCompression compression) {
            this(epoch, compression, false);
        }
    }

    ResultFormat(String label, String contentType, boolean takesSeveral) {
        this.label = label;
        this.contentType = contentType;
        this.takesSeveral = takesSeveral;
    }

    /// As clients write it.
    public String label() {
        return label;
    }

    public String contentType() {
        return contentType;
    }

    /// Whether one response has the results of several statements.
    public boolean takesSeveral() {
        return takesSeveral;
    }

    /// @param name in any case
    /// @throws TerraneException.Rejected if there is no such format
    public static ResultFormat of(String name) {
        return Arrays.stream(values())
                .filter(format -> format.label.equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        unknown(
                                "format",
                                name,
                                Arrays.stream(values())
                                        .map(ResultFormat::label)
                                        .collect(Collectors.joining(", "))));
    }

    /// @throws TerraneException.Rejected if InfluxDB has no such unit
    public static TimeUnit epoch(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "ns" -> TimeUnit.NANOSECOND;
            case "u", "µ" -> TimeUnit.MICROSECOND;
            case "ms" -> TimeUnit.MILLISECOND;
            case "s" -> TimeUnit.SECOND;
            default -> throw unknown("epoch", name, "ns, u, ms, s");
        };
    }

    static TerraneException unknown(String parameter, String value, String known) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "unknown %s %s; there are: %s",
                parameter,
                TerraneException.quoted(value),
                known);
    }

    public ResultWriter writer(JsonBuffer out, Options options) {
        return switch (this) {
            case GREPTIMEDB_V1 -> new JsonResults.GreptimeV1(out);
            case INFLUXDB_V1 -> new JsonResults.InfluxV1(out, options.epoch());
            case JSON -> new JsonResults.Objects(out);
            case CSV -> new CsvResults(out, false, false, options.isForSpreadsheets());
            case CSV_WITH_NAMES -> new CsvResults(out, true, false, options.isForSpreadsheets());
            case CSV_WITH_NAMES_AND_TYPES ->
                    new CsvResults(out, true, true, options.isForSpreadsheets());
            case ARROW -> new ArrowResults(out, options.compression());
            case TABLE -> new TextResults.Table(out);
            case NULL -> new TextResults.Counts(out);
        };
    }
}
