package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.time.Clock;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.query.execute.FileConverter;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.sql.parse.Statement;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Executes COPY, one at a time, because each takes memory and disk of its own.
final class CopyExecutor {
    private final StatementExecutor.CopyFiles files;
    private final DdlClient catalog;
    private final QueryService queries;
    private final InsertExecutor inserts;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock(true);

    CopyExecutor(
            StatementExecutor.CopyFiles files,
            DdlClient catalog,
            QueryService queries,
            InsertExecutor inserts,
            Clock clock) {
        this.files = files;
        this.catalog = catalog;
        this.queries = queries;
        this.inserts = inserts;
        this.clock = clock;
    }

    static TerraneException unsupported() {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED, "COPY takes one table or query, and a file");
    }

    private static FileFormat format(String path, FileOptions options) {
        return options.format().or(() -> FileFormat.ofFileName(path)).orElse(FileFormat.PARQUET);
    }

    private CopyStorage storage(String path) {
        var storage =
                files.storage()
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.UNSUPPORTED,
                                        "this frontend has no storage for COPY"));
        storage.check(path);
        return storage;
    }

    /// @return the number of rows
    long run(Statement.CopyTo copy, Session session) throws InterruptedException {
        var storage = storage(copy.path());
        if (copy.path().endsWith("/")) {
            throw invalid("COPY TO writes one file; add its name", copy.path());
        }
        lock.lockInterruptibly();
        try (var converter =
                new FileConverter(
                        files.folder(),
                        format(copy.path(), copy.options()),
                        session.timeout(),
                        clock)) {
            long rows = converter.write(sink -> queries.run(copy.query(), session, sink));
            storage.upload(copy.path(), converter.file());
            return rows;
        } finally {
            lock.unlock();
        }
    }

    /// @return the number of rows
    long run(Statement.CopyFrom copy, Session session, IdempotencyKeyFactory.RequestKeys keys)
            throws InterruptedException {
        InsertExecutor.refuseClientKey(keys, "COPY");
        var storage = storage(copy.path());
        var table = catalog.existing(copy.table());
        // COPY TO writes times in UTC without an offset.
        var inUtc = new Session(session.client(), session.schema(), session.timeout());
        var written = new AtomicLong();
        lock.lockInterruptibly();
        try (var converter =
                new FileConverter(
                        files.folder(),
                        format(copy.path(), copy.options()),
                        session.timeout(),
                        clock)) {
            for (var path : paths(copy, storage)) {
                converter.clear();
                if (!storage.download(path, converter.file())) {
                    throw invalid("there is no such file", path);
                }
                var columns = converter.columns(table);
                if (columns.isEmpty()) {
                    throw invalid(
                            "the file names no column of the table; check FORMAT, and the header of"
                                    + " a CSV file",
                            path);
                }
                long limit = copy.limit() - written.get();
                inserts.insertAll(
                        table,
                        columns.stream().map(Column::name).toList(),
                        inUtc,
                        sink -> converter.read(columns, limit, sink),
                        written);
            }
            return written.get();
        } catch (TerraneException e) {
            throw InsertExecutor.partly(written.get(), e);
        } finally {
            lock.unlock();
        }
    }

    private static List<String> paths(Statement.CopyFrom copy, CopyStorage storage)
            throws InterruptedException {
        if (!copy.path().endsWith("/")) {
            return List.of(copy.path());
        }
        try {
            var matches =
                    Pattern.compile(copy.options().text(FileOption.PATTERN).orElse(""))
                            .asPredicate();
            var paths =
                    storage.list(copy.path()).stream()
                            .filter(path -> matches.test(path.substring(copy.path().length())))
                            .toList();
            if (paths.isEmpty()) {
                throw invalid("the folder has no such file", copy.path());
            }
            return paths;
        } catch (PatternSyntaxException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "PATTERN is no regular expression: " + e.getDescription(),
                    e);
        }
    }

    private static TerraneException invalid(String reason, String path) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "%s: path=%s", reason, path);
    }
}
