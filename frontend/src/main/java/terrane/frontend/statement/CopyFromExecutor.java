package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.Session;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteService;
import terrane.query.file.BatchReader;
import terrane.query.file.FileOpener;
import terrane.query.file.FileOption;
import terrane.query.file.HiveFolders;
import terrane.query.file.UserFile;
import terrane.query.sql.parse.Statement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Executes COPY FROM, one at a time, because each takes memory and disk of its own. It reads all
/// files twice: first to refuse a bad one before any row is written, then to write.
final class CopyFromExecutor {
    /// A folder may have thousands of files with the same fault.
    private static final int REMARKS_MAX = 20;

    private final StatementExecutor.CopyFiles files;
    private final DdlClient catalog;
    private final WriteService writes;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock(true);

    CopyFromExecutor(
            StatementExecutor.CopyFiles files,
            DdlClient catalog,
            WriteService writes,
            Clock clock) {
        this.files = files;
        this.catalog = catalog;
        this.writes = writes;
        this.clock = clock;
    }

    /// @param notices gets what was skipped, after the last row is written
    /// @return the number of rows
    long run(
            Statement.CopyFrom copy,
            Session session,
            IdempotencyKeyFactory.RequestKeys keys,
            Consumer<String> notices)
            throws InterruptedException {
        InsertExecutor.refuseClientKey(keys, "COPY");
        var storage = CopyToExecutor.storage(files, copy.path(), copy.connection());
        var table = catalog.existing(copy.table());
        var paths = paths(copy, storage);
        lock.lockInterruptibly();
        try (var load = new Load(copy, table, storage, session)) {
            load.check(paths);
            load.write(paths);
            load.report(notices);
            return load.written;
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
                            .asPredicate()
                            .and(HiveFolders::isData);
            var paths =
                    storage.list(copy.path()).stream()
                            .filter(path -> matches.test(path.substring(copy.path().length())))
                            .toList();
            if (paths.isEmpty()) {
                throw invalid("the folder has no such file", copy.path());
            }
            paths.forEach(storage::check);
            return paths;
        } catch (PatternSyntaxException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "PATTERN is no regular expression such as '\\.csv$': " + e.getDescription(),
                    e);
        }
    }

    private static TerraneException invalid(String reason, String path) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "%s: path=%s", reason, path);
    }

    private interface FileTask {
        void run(BatchReader rows) throws InterruptedException;
    }

    /// One statement.
    private final class Load implements AutoCloseable {
        private final Statement.CopyFrom copy;
        private final Table table;
        private final CopyStorage storage;
        private final Session session;
        private final FileOpener opener;
        private final Instant now = clock.now();
        private final Path download = files.folder().resolve("file");
        private final Set<String> skippedColumns = new LinkedHashSet<>();
        private final List<String> remarks = new ArrayList<>();
        private long remarkCount;
        private String downloaded = "";
        private long written;

        Load(Statement.CopyFrom copy, Table table, CopyStorage storage, Session session) {
            this.copy = copy;
            this.table = table;
            this.storage = storage;
            this.session = session;
            this.opener = new FileOpener(files.folder(), session.timeout(), clock);
        }

        void check(List<String> paths) throws InterruptedException {
            forEach(paths, BatchReader::check);
        }

        void write(List<String> paths) throws InterruptedException {
            try {
                forEach(paths, this::write);
            } catch (TerraneException e) {
                throw InsertExecutor.partly(written, e);
            }
        }

        private void write(BatchReader rows) throws InterruptedException {
            for (var batch = rows.next(); batch.isPresent(); batch = rows.next()) {
                var some = new TableRows(table, List.of(batch.get()));
                // New keys each time, because the file may be another when this is repeated.
                written += writes.write(session.client(), some, writes.freshKeys());
            }
            skippedColumns.addAll(rows.skippedColumns());
            remarkCount += rows.remarks().size();
            rows.remarks().stream().limit(REMARKS_MAX - remarks.size()).forEach(remarks::add);
        }

        private void forEach(List<String> paths, FileTask task) throws InterruptedException {
            var names = table.schema().columns().stream().map(Column::name).toList();
            long left = copy.limit();
            for (var path : paths) {
                try (var reader = opener.open(fetch(path), copy.options(), names)) {
                    var target =
                            new BatchReader.Target(
                                    table.schema(), copy.columns(), HiveFolders.values(path), left);
                    var rows = new BatchReader(reader, target, now);
                    task.run(rows);
                    left -= rows.rowCount();
                }
                if (left == 0) {
                    return;
                }
            }
        }

        private UserFile fetch(String path) throws InterruptedException {
            var local = storage.localFile(path);
            if (local.isPresent()) {
                return UserFile.of(path, local.get());
            }
            if (!downloaded.equals(path)) {
                clear();
                if (!storage.download(path, download)) {
                    throw invalid("there is no such file; the name of a folder ends with /", path);
                }
                downloaded = path;
            }
            return UserFile.of(path, download);
        }

        private void clear() {
            try {
                Files.createDirectories(files.folder());
                Files.deleteIfExists(download);
            } catch (IOException e) {
                throw new TerraneException.Rejected(
                        ErrorCode.FOLDER_FAILED, "COPY cannot write to frontend.folder", e);
            }
        }

        void report(Consumer<String> notices) {
            if (!skippedColumns.isEmpty()) {
                notices.accept(
                        "'%s': %s"
                                .formatted(
                                        copy.path(),
                                        BatchReader.skippedNotice(List.copyOf(skippedColumns))));
            }
            remarks.forEach(notices);
            if (remarkCount > remarks.size()) {
                notices.accept(
                        "%d more notices of other files".formatted(remarkCount - remarks.size()));
            }
        }

        @Override
        public void close() {
            opener.close();
            clear();
        }
    }
}
