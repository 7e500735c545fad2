package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.query.export.ExportFormat;
import terrane.query.export.FileExporter;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.sql.parse.CopyConnection;
import terrane.query.sql.parse.Statement;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Executes COPY TO, one at a time, because each takes memory and disk of its own. A file is
/// replaced only when all of its rows are written.
final class CopyToExecutor {
    /// One file to write.
    record Export(Statement.Select query, String path) {}

    private final StatementExecutor.CopyFiles files;
    private final DdlClient catalog;
    private final QueryService queries;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock(true);

    CopyToExecutor(
            StatementExecutor.CopyFiles files,
            DdlClient catalog,
            QueryService queries,
            Clock clock) {
        this.files = files;
        this.catalog = catalog;
        this.queries = queries;
        this.clock = clock;
    }

    /// @throws TerraneException.Rejected if COPY may not use the path
    static CopyStorage storage(
            StatementExecutor.CopyFiles files, String path, CopyConnection connection) {
        var storage =
                files.storage()
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.UNSUPPORTED,
                                        "this frontend has no storage for COPY"))
                        .of(path, connection);
        storage.check(path);
        return storage;
    }

    CopyStorage storage(String path, CopyConnection connection) {
        return storage(files, path, connection);
    }

    /// @return the number of rows
    long run(Statement.CopyTo copy, Session session) throws InterruptedException {
        var storage = storage(copy.path(), copy.connection());
        if (copy.path().endsWith("/")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "COPY TO writes one file; add its name: path=%s",
                    copy.path());
        }
        var options = copy.options();
        var format = ExportFormat.of(copy.path(), options);
        var query = copy.query();
        if (options.has(FileOption.START_TIME) || options.has(FileOption.END_TIME)) {
            var name =
                    copy.table()
                            .filter(table -> queries.readable(session).view(table).isEmpty())
                            .orElseThrow(() ->
                                    TerraneException.rejected(
                                            ErrorCode.INVALID_ARGUMENT,
                                            "START_TIME and END_TIME need the time index of a"
                                                    + " table; write COPY (SELECT … WHERE …) TO"));
            query = between(query, catalog.existing(name), options);
        }
        return write(List.of(new Export(query, copy.path())), format, storage, session);
    }

    /// Keeps the rows from START_TIME on and before END_TIME.
    ///
    /// @param query of the table, which ends with its name
    static Statement.Select between(Statement.Select query, Table table, FileOptions options) {
        var time = Quoting.name(table.schema().timeIndex().name());
        var conditions = new ArrayList<String>();
        options.time(FileOption.START_TIME)
                .ifPresent(start -> conditions.add(time + " >= " + Quoting.text(start.toString())));
        options.time(FileOption.END_TIME)
                .ifPresent(end -> conditions.add(time + " < " + Quoting.text(end.toString())));
        return conditions.isEmpty()
                ? query
                : new Statement.Select(
                        query.sql() + " WHERE " + String.join(" AND ", conditions), query.schema());
    }

    /// @return the number of rows in all files
    long write(List<Export> exports, ExportFormat format, CopyStorage storage, Session session)
            throws InterruptedException {
        long rowCount = 0;
        lock.lockInterruptibly();
        try (var exporter =
                new FileExporter(
                        files.folder().resolveSibling("export"),
                        format,
                        session.timeout(),
                        clock)) {
            for (var export : exports) {
                rowCount += exporter.write(sink -> queries.read(export.query(), session, sink));
                storage.upload(export.path(), exporter.file());
            }
            return rowCount;
        } finally {
            lock.unlock();
        }
    }
}
