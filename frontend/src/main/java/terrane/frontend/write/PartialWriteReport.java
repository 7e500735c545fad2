package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.TerraneException.Rejected;
import terrane.core.TerraneException.Unavailable;
import terrane.core.TerraneException.Uncertain;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Combines the results of all regions into the error that tells a client which rows were written
/// and what to do.
final class PartialWriteReport {
    private static final String REPEAT =
            "repeating the request under the same Idempotency-Key is safe";

    /// How many regions a message names; it only counts the others.
    private static final int NAMED_MAX = 8;

    private PartialWriteReport() {}

    /// The result for one region. One thread fills it, then another reads it.
    static final class RegionReport {
        private final RegionId region;
        private final String table;
        private final long totalRows;
        private long writtenRows;
        private long triedRows;
        private final Map<RegionId, WriteResult.Acknowledged> acknowledged = new LinkedHashMap<>(2);
        private @Nullable TerraneException error;

        RegionReport(RegionId region, String table, long totalRows) {
            this.region = region;
            this.table = table;
            this.totalRows = totalRows;
        }

        void trying(long rows) {
            triedRows = rows;
        }

        RegionId region() {
            return region;
        }

        /// @param by other regions if this one was split or merged
        void written(long rows, List<WriteResult.Acknowledged> by) {
            by.forEach(each -> acknowledged.put(each.region(), each));
            writtenRows += rows;
            triedRows = 0;
        }

        void failed(TerraneException e) {
            error = e;
        }

        Optional<TerraneException> error() {
            return Optional.ofNullable(error);
        }

        long writtenRows() {
            return writtenRows;
        }

        /// The regions that acknowledged the rows, and the epochs of their leaders.
        Collection<WriteResult.Acknowledged> acknowledged() {
            return acknowledged.values();
        }

        long unknownRows() {
            return error instanceof Uncertain ? triedRows : 0;
        }

        private String rows(long count) {
            return "%d rows of table '%s' in region %s".formatted(count, table, region);
        }
    }

    /// @throws TerraneException if not everything was written
    static void check(List<RegionReport> reports) {
        var errors = new ArrayList<TerraneException>();
        for (var report : reports) {
            if (report.error != null) {
                errors.add(report.error);
            }
        }
        if (errors.isEmpty()) {
            return;
        }
        long written = reports.stream().mapToLong(RegionReport::writtenRows).sum();
        long unknown = reports.stream().mapToLong(RegionReport::unknownRows).sum();
        throw written == 0 && unknown == 0
                ? nothingWritten(errors)
                : partlyWritten(reports, errors, written);
    }

    /// @throws TerraneException if not every region of the table was truncated
    static void checkTruncate(String table, List<RegionReport> reports) {
        var errors = new ArrayList<TerraneException>();
        long unchanged = 0;
        for (var report : reports) {
            if (report.error != null) {
                errors.add(report.error);
                unchanged += report.error instanceof Uncertain ? 0 : 1;
            }
        }
        if (errors.isEmpty()) {
            return;
        }
        if (unchanged == reports.size()) {
            throw nothingWritten(errors);
        }
        var worst = worst(errors);
        throw new Uncertain(
                ErrorCode.PARTLY_WRITTEN,
                "table '%s' is truncated in %d of %d regions (%s); repeat the statement"
                        .formatted(
                                table,
                                reports.size() - errors.size(),
                                reports.size(),
                                worst.text()),
                worst);
    }

    /// A refusal says more than a timeout, so it is reported first.
    private static TerraneException worst(List<TerraneException> errors) {
        return errors.stream()
                .filter(Rejected.class::isInstance)
                .findFirst()
                .orElse(errors.getFirst());
    }

    private static TerraneException nothingWritten(List<TerraneException> errors) {
        var worst = worst(errors);
        var text = worst.text() + "; nothing was written";
        return worst instanceof Unavailable unavailable
                ? new Unavailable(worst.code(), text, unavailable.retryAfter(), worst)
                : new Rejected(worst.code(), text, worst);
    }

    private static TerraneException partlyWritten(
            List<RegionReport> reports, List<TerraneException> errors, long written) {
        var done = new ArrayList<String>();
        var open = new ArrayList<String>();
        var not = new ArrayList<String>();
        for (var report : reports) {
            long unknown = report.unknownRows();
            add(done, report, report.writtenRows);
            add(open, report, unknown);
            add(not, report, report.totalRows - report.writtenRows - unknown);
        }
        var worst = worst(errors);
        var text =
                "%s (%s); written: %s; not written: %s; unknown: %s; %s"
                        .formatted(
                                written > 0 ? "partly written" : "outcome unknown",
                                worst.text(),
                                join(done),
                                join(not),
                                join(open),
                                REPEAT);
        var code = written > 0 ? ErrorCode.PARTLY_WRITTEN : ErrorCode.OUTCOME_UNKNOWN;
        return errors.stream().allMatch(Rejected.class::isInstance)
                ? new Rejected(code, text, worst)
                : new Uncertain(code, text, worst);
    }

    private static void add(List<String> list, RegionReport report, long rows) {
        if (rows > 0) {
            list.add(report.rows(rows));
        }
    }

    private static String join(List<String> list) {
        if (list.isEmpty()) {
            return "nothing";
        }
        var named = String.join(", ", list.subList(0, Math.min(NAMED_MAX, list.size())));
        return list.size() <= NAMED_MAX
                ? named
                : named + " and in %d more regions".formatted(list.size() - NAMED_MAX);
    }
}
