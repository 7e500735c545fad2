package terrane.metasrv.frontend;

import terrane.core.Address;
import terrane.core.table.TableName;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.RefusedRowsReport;

import java.util.LinkedHashMap;
import java.util.List;

/// The latest refusals that frontends have reported, so that each can show those of the others.
/// Thread-safe.
final class RefusedRowsLog {
    /// With the longest texts they fit into one message.
    private static final int ENTRIES_MAX = 1_000;

    private record Key(Address frontend, String protocol, TableName table, String reason) {}

    private final LinkedHashMap<Key, RefusedRowsReport> latest = new LinkedHashMap<>();

    synchronized Reply add(FrontendRequest.ReportRefusedRows report) {
        for (var entry : report.entries()) {
            latest.putLast(
                    new Key(entry.frontend(), entry.protocol(), entry.table(), entry.reason()),
                    entry);
            if (latest.size() > ENTRIES_MAX) {
                latest.pollFirstEntry();
            }
        }
        return new Reply.Ack();
    }

    synchronized Reply list() {
        return new FrontendRequest.RefusedRowsList(List.copyOf(latest.values()));
    }
}
