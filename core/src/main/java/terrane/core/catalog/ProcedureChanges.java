package terrane.core.catalog;

import org.jspecify.annotations.Nullable;

import terrane.core.ProcedureId;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Adds procedures to the catalog, and removes the oldest finished ones.
final class ProcedureChanges {
    /// 1000 migrations at about 1 KiB are 1 MiB of memory and of each snapshot.
    static final int FINISHED_MAX = 1000;

    /// Enough to remember each id for longer than a client retries. 10,000 ids of about 100 bytes
    /// take 1 MiB.
    static final int REQUEST_IDS_MAX = 10_000;

    private ProcedureChanges() {}

    static void add(Catalog catalog, Procedure procedure) {
        catalog.procedures.put(procedure.id(), procedure);
        if (catalog.procedures.finishedCount() > FINISHED_MAX) {
            oldestFinished(catalog)
                    .ifPresent(id -> {
                        catalog.procedures.remove(id);
                        catalog.pins.remove(id);
                    });
        }
    }

    private static Optional<ProcedureId> oldestFinished(Catalog catalog) {
        return catalog.procedures.values().stream()
                .filter(Procedure::finished)
                .map(Procedure::id)
                .findFirst();
    }

    static void remember(Catalog catalog, String requestId, ProcedureId procedure) {
        catalog.requests.put(requestId, procedure);
        if (catalog.requests.size() > REQUEST_IDS_MAX) {
            catalog.requests.pollFirstEntry();
        }
    }

    /// The procedures of a catalog, the oldest first. It counts the finished ones, because hundreds
    /// may be added at once.
    static final class ProcedureTable {
        private final Map<ProcedureId, Procedure> byId = new LinkedHashMap<>();
        private int finishedCount;

        @Nullable Procedure get(ProcedureId id) {
            return byId.get(id);
        }

        boolean containsKey(ProcedureId id) {
            return byId.containsKey(id);
        }

        Collection<Procedure> values() {
            return Collections.unmodifiableCollection(byId.values());
        }

        int finishedCount() {
            return finishedCount;
        }

        void put(ProcedureId id, Procedure procedure) {
            finishedCount += count(procedure) - count(byId.put(id, procedure));
        }

        void remove(ProcedureId id) {
            finishedCount -= count(byId.remove(id));
        }

        private static int count(@Nullable Procedure procedure) {
            return procedure != null && procedure.finished() ? 1 : 0;
        }
    }
}
