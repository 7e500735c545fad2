package terrane.frontend.statement;

import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.frontend.catalog.MetasrvClient;
import terrane.query.sql.parse.Statement;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;

/// Executes the statements about snapshots.
final class SnapshotStatements {
    /// Longer than the metasrv waits for the regions, because its error says more.
    private static final Duration AT_MOST = Duration.ofSeconds(30);

    private final MetasrvClient metasrv;
    private final Randomness randomness;

    SnapshotStatements(MetasrvClient metasrv, Randomness randomness) {
        this.metasrv = metasrv;
        this.randomness = randomness;
    }

    /// @return the snapshot, as [#show] shows it
    StatementResult create(Statement.CreateSnapshot create) throws InterruptedException {
        var id = ProcedureId.random(randomness);
        var request =
                new FrontendRequest.CreateSnapshot(
                        id, create.name(), create.table(), create.isTemporary());
        return ShowStatements.snapshots(metasrv.call(request, AT_MOST).snapshots());
    }

    StatementResult drop(Statement.DropSnapshot drop) throws InterruptedException {
        metasrv.call(
                new FrontendRequest.DropSnapshot(drop.name(), drop.ifExists()),
                new FrontendRequest.DropSnapshot(drop.name(), true),
                AT_MOST);
        return new StatementResult.AffectedRows(0);
    }

    StatementResult show(Statement.ShowSnapshots show) throws InterruptedException {
        var name = ShowStatements.like(show.like());
        return ShowStatements.snapshots(
                metasrv.call(new FrontendRequest.ListSnapshots(), AT_MOST).snapshots().stream()
                        .filter(snapshot -> name.test(snapshot.name()))
                        .toList());
    }
}
