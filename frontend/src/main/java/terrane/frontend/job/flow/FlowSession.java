package terrane.frontend.job.flow;

import terrane.core.catalog.CatalogObject;
import terrane.frontend.read.StoredSelect;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.result.CollectedRows;
import terrane.query.sql.flow.FlowPlanner;
import terrane.query.sql.flow.FlowQuery;
import terrane.query.sql.parse.Statement;

import java.util.List;
import java.util.Objects;

/// Runs statements as a flow does: in the database and the zone of its creator.
final class FlowSession {
    private final FlowRun.Dependencies uses;
    private final CatalogObject.Query query;
    private final Session session;

    FlowSession(FlowRun.Dependencies uses, CatalogObject.Query query, Session.Client client) {
        this.uses = uses;
        this.query = query;
        this.session = new Session(client, query.schema(), FlowRun.TIMEOUT);
        query.zone().ifPresent(zone -> session.setTimeZone(zone.getId()));
    }

    Session session() {
        return session;
    }

    FlowQuery plan() throws InterruptedException {
        var select =
                StoredSelect.of(
                        query.sql(),
                        query.schema(),
                        ReadableTables.of(uses.cache(), session.client()));
        var input =
                new FlowPlanner.Input(
                        select.sql(), query.schema(), session.timeZone(), select.tables());
        return uses.selects().selectPlanner().flow(input).reading(select.metrics());
    }

    /// @throws terrane.core.TerraneException.Rejected if the query could not run
    void check(String sql) throws InterruptedException {
        var _ = uses.selects().describe(new Statement.Select(sql, query.schema()), session);
    }

    /// The cells of a query that returns integers or times, row after row.
    List<Long> numbers(String sql) throws InterruptedException {
        var rows = new CollectedRows();
        uses.selects().run(new Statement.Select(sql, query.schema()), session, rows);
        return rows.result().rows().stream()
                .flatMap(List::stream)
                .map(cell -> (Long) Objects.requireNonNull(cell))
                .toList();
    }

    /// @return the number of rows written
    long insert(FlowSink sink, String rows) throws InterruptedException {
        var insert =
                new Statement.InsertQuery(
                        sink.table().name(),
                        sink.filled(),
                        new Statement.Select(sink.completed(rows), query.schema()));
        return uses.inserts().insertQuery(insert, session, uses.writes().freshKeys()).count();
    }

    void delete(FlowSink sink, String condition) throws InterruptedException {
        var delete = new Statement.Delete(sink.table().name(), condition, query.schema());
        uses.deletes().delete(delete, session, uses.writes().freshKeys());
    }
}
