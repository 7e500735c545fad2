package terrane.frontend.write.load;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.Session;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteService;
import terrane.query.load.ClientRows;
import terrane.query.load.ClientTransfer;
import terrane.query.load.LoadBatch;
import terrane.query.load.TextRows;
import terrane.query.sql.lex.Cursor;

import java.io.IOException;
import java.time.Duration;

/// Writes the rows that a client sends on its connection, batch by batch. The client sets the pace,
/// so there is no time limit. It needs the privilege of an INSERT, because it reaches no file of
/// the server.
public final class LoadExecutor {
    /// What a protocol reserves for a batch and its buffers.
    public static final int MEMORY_BYTES = 8 << 20;

    public static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration REFRESH_MAX = Duration.ofSeconds(3);

    /// Begins to read the client's rows.
    public interface Source {
        /// @throws IOException if packed data is damaged; a lost connection is unchecked
        ClientRows open() throws IOException;
    }

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final WriteService writes;
    private final Clock clock;

    public LoadExecutor(CatalogCache cache, DdlClient ddl, WriteService writes, Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.writes = writes;
        this.clock = clock;
    }

    /// For the parser of a protocol's own statement.
    public Cursor cursor(String sql, Session session) {
        return new Cursor(sql, session.schema()).with(cache.dialect());
    }

    /// Checks all that can be checked before the client sends its rows.
    public Table prepare(ClientTransfer.Load load, Session session) throws InterruptedException {
        session.client().check(Privilege.WRITE, new AccessScope.OneTable(load.table()));
        // The places of the fields depend on columns that another frontend may just have changed.
        cache.refresh(REFRESH_MAX);
        var table = ddl.existing(load.table());
        var _ = TextRows.fields(load, table);
        return table;
    }

    /// @return the number of rows
    /// @throws TerraneException.Uncertain if it fails after some rows are written
    public long run(Table table, Source source, Session session) throws InterruptedException {
        long written = 0;
        try {
            var rows = source.open();
            while (true) {
                var batches = LoadBatch.read(rows, table, clock.now().atZone(session.timeZone()));
                if (batches.isEmpty()) {
                    return written;
                }
                written +=
                        writes.write(
                                session.client(),
                                new TableRows(table, batches),
                                writes.freshKeys());
            }
        } catch (IOException e) {
            throw partly(
                    written,
                    new TerraneException.Rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "the packed data is damaged or cut off; pack it again",
                            e));
        } catch (TerraneException e) {
            throw partly(written, e);
        }
    }

    private static TerraneException partly(long rowCount, TerraneException e) {
        if (rowCount == 0) {
            return e;
        }
        return new TerraneException.Uncertain(
                ErrorCode.PARTLY_WRITTEN,
                "the first %d rows are written, then the statement failed (%s); send the others"
                        .formatted(rowCount, e.text()),
                e);
    }
}
