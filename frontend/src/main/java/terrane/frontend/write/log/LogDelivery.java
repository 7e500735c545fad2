package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.frontend.write.Inserter;
import terrane.frontend.write.Inserter.KeyedBatch;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.log.LogBatch.Converted;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends the converted rows of one request to their regions, and finds out what became of each.
final class LogDelivery {
    /// Rows that have few of their columns in common take more room encoded than they came in.
    private static final long ENCODED_BYTES_MAX = HeapLimit.of(1L << 30, 8);

    private record Region(List<KeyedBatch> batches, List<LogRow> rows) {}

    private final Inserter inserter;
    private final LogKeys keys;
    private final Map<LogRow, TerraneException> failures;
    private final Map<RegionId, Region> regions = new LinkedHashMap<>();
    private long encodedBytes;
    private boolean mayHaveWritten;

    /// @param failures gets the rows that are not known to be written
    LogDelivery(Inserter inserter, LogKeys keys, Map<LogRow, TerraneException> failures) {
        this.inserter = inserter;
        this.keys = keys;
        this.failures = failures;
    }

    /// Encodes the rows of a table.
    void add(LogTables.Provided provided, Instant now) throws InterruptedException {
        var table = provided.table();
        boolean isAppend = table.schema().mergeMode() == MergeMode.APPEND;
        var rows = new ArrayList<>(provided.batch().converted());
        if (isAppend) {
            rows.removeIf(row -> keys.isDouble(row.given()));
            rows.sort(Comparator.comparing(LogDelivery::isAnonymous));
        }
        try {
            var encoder =
                    new LogEncoder(
                            table, provided.batch().columns(), inserter, now, staysUncut(table));
            var encoded = new ArrayList<LogEncoder.Encoded>();
            for (var ofRegion : encoder.byRegion(rows)) {
                // Rows with ids have batches of their own, whose keys the others would spoil.
                int named =
                        isAppend
                                ? (int) ofRegion.stream().filter(row -> !isAnonymous(row)).count()
                                : 0;
                encode(encoder, ofRegion.subList(0, named), encoded);
                encode(encoder, ofRegion.subList(named, ofRegion.size()), encoded);
            }
            encoded.stream()
                    .filter(each -> inserter.keepsRows(each.batch().region()))
                    .forEach(each -> add(each, isAppend));
        } catch (TerraneException e) {
            provided.batch().converted().forEach(row -> failures.put(row.given(), e));
        }
    }

    /// The keys of batches come from their rows, so a repetition must have the same batches under
    /// every rule. Only a rule of comparisons that has never changed tells the sender of each
    /// region's rows apart.
    private boolean staysUncut(Table table) throws InterruptedException {
        return (keys.areOfSender() || table.partitions().needsRepartitionLevel())
                && inserter.staysUncut(table);
    }

    private static boolean isAnonymous(Converted row) {
        return row.given().identity().isEmpty();
    }

    private void encode(LogEncoder encoder, List<Converted> rows, List<LogEncoder.Encoded> into) {
        int from = 0;
        while (from < rows.size()) {
            for (var encoded : encoder.encodeFirst(rows.subList(from, rows.size()))) {
                into.add(encoded);
                from += encoded.rows().size();
                encodedBytes += encoded.batch().bytes().length;
            }
            if (encodedBytes > ENCODED_BYTES_MAX) {
                throw TerraneException.rejected(
                        ErrorCode.TOO_LARGE,
                        "a request has too many rows for so many columns; send fewer");
            }
        }
    }

    private void add(LogEncoder.Encoded encoded, boolean isAppend) {
        var region =
                regions.computeIfAbsent(
                        encoded.batch().region(),
                        _ -> new Region(new ArrayList<>(), new ArrayList<>()));
        region.batches().add(new KeyedBatch(encoded.batch(), keys.of(encoded.rows(), isAppend)));
        region.rows().addAll(encoded.rows());
    }

    /// Blocks until each region has written its rows or has failed.
    ///
    /// @return the error that names what was written and what was not; empty if all was
    Optional<TerraneException> send(WriteDeadline deadline) throws InterruptedException {
        var all = List.copyOf(regions.values());
        var outcomes = inserter.writeEach(all.stream().map(Region::batches).toList(), deadline);
        for (int i = 0; i < all.size(); i++) {
            var outcome = outcomes.regions().get(i);
            var rows = all.get(i).rows();
            mayHaveWritten |= outcome.writtenRows() + outcome.unknownRows() > 0;
            outcome.error()
                    .map(e ->
                            e instanceof TerraneException.Rejected && mayPass(e)
                                    ? LogTables.changing(e)
                                    : e)
                    .ifPresent(e ->
                            rows.subList((int) outcome.writtenRows(), rows.size())
                                    .forEach(row -> failures.put(row, e)));
        }
        return outcomes.error();
    }

    /// Whether a region's refusal is not the fault of the rows: a repetition creates the table
    /// again, or converts the values to its new columns.
    private static boolean mayPass(TerraneException e) {
        return List.of(
                        ErrorCode.TABLE_NOT_FOUND,
                        ErrorCode.COLUMN_NOT_FOUND,
                        ErrorCode.TYPE_MISMATCH,
                        ErrorCode.KEY_FORGOTTEN)
                .contains(e.code());
    }

    boolean mayHaveWritten() {
        return mayHaveWritten;
    }
}
