package terrane.metasrv;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.FrontendRequest;
import terrane.wire.rpc.RpcPeer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Refuses all requests of a frontend that does not know the catalog's format level. A frontend
/// tells its version with each heartbeat, on the connection that it uses for everything.
final class FrontendAdmission {
    private final CatalogStore store;

    /// Only of frontends that are older than this program, and only while they are connected.
    private final Map<RpcPeer, FrontendRequest.Heartbeat> older = new ConcurrentHashMap<>();

    FrontendAdmission(CatalogStore store) {
        this.store = store;
    }

    /// @throws TerraneException.Rejected if the frontend is too old
    void check(FrontendRequest<?> request, RpcPeer from) {
        if (request instanceof FrontendRequest.Heartbeat hello
                && !FormatLevel.ofProgram(hello.version()).isAtLeast(FormatLevel.CURRENT)
                && older.put(from, hello) == null) {
            from.onClosed(() -> older.remove(from));
        }
        var hello = older.get(from);
        if (hello == null) {
            return;
        }
        var level = store.read(Catalog::formatLevel);
        if (!FormatLevel.ofProgram(hello.version()).isAtLeast(level)) {
            throw new TerraneException.Rejected(
                    ErrorCode.FORMAT_TOO_NEW,
                    level.refusalOf("the frontend at " + hello.http(), hello.version()),
                    null);
        }
    }
}
