package terrane.frontend.write.refused;

import terrane.core.Address;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.frontend.catalog.MetasrvClient;
import terrane.query.sql.system.VirtualRow;
import terrane.wire.message.FrontendRequest.ListRefusedRows;
import terrane.wire.message.FrontendRequest.ReportRefusedRows;
import terrane.wire.message.RefusedRowsReport;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Tells the metasrv leader what [RefusedRows] has, and asks it for the entries of the other
/// frontends. No write waits for this. An older metasrv replies to both with `Corrupt`.
///
/// @param self where clients reach this frontend
public record RefusedRowsExchange(
        RefusedRows own, MetasrvClient metasrv, Supplier<Address> self, Clock clock) {
    private static final System.Logger LOG = System.getLogger(RefusedRowsExchange.class.getName());

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    /// An older metasrv logs an error for each report.
    private static final Duration OLDER_METASRV_DELAY = Duration.ofMinutes(5);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /// Reports changed entries until this thread is interrupted.
    public void run() {
        try {
            long seen = 0;
            while (true) {
                clock.sleepUntilTick(REPORT_INTERVAL);
                seen = report(seen);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return the version up to which the metasrv has the entries
    private long report(long seen) throws InterruptedException {
        var changes = own.since(seen, self.get());
        try {
            if (!changes.entries().isEmpty()) {
                metasrv.call(new ReportRefusedRows(changes.entries()), CALL_TIMEOUT);
            }
            return changes.version();
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, "refused rows were not reported: cause={0}", e.text());
            if (e instanceof TerraneException.Corrupt) {
                clock.sleep(OLDER_METASRV_DELAY);
            }
            return seen;
        }
    }

    /// The entries of all frontends, the oldest first.
    public List<VirtualRow.RefusedRow> all() throws InterruptedException {
        var address = self.get();
        var mine = own.since(0, address).entries();
        var others = reported().stream().filter(entry -> !entry.frontend().equals(address));
        return Stream.concat(others, mine.stream())
                .sorted(Comparator.comparing(RefusedRowsReport::at))
                .map(RefusedRowsExchange::row)
                .toList();
    }

    private List<RefusedRowsReport> reported() throws InterruptedException {
        try {
            return metasrv.call(new ListRefusedRows(), CALL_TIMEOUT).entries();
        } catch (TerraneException.Corrupt e) {
            return List.of();
        }
    }

    private static VirtualRow.RefusedRow row(RefusedRowsReport entry) {
        return new VirtualRow.RefusedRow(
                entry.at(),
                entry.protocol(),
                entry.table(),
                entry.reason(),
                entry.excerpt(),
                entry.count(),
                new VirtualRow.RefusedRow.Origin(entry.client(), entry.user(), entry.frontend()));
    }
}
