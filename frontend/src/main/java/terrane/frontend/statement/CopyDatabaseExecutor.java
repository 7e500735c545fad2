package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.table.ExemplarTable;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.Session;
import terrane.query.export.ExportFormat;
import terrane.query.export.TableFileNames;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.sql.parse.Statement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Executes COPY DATABASE: one file for each table, one after the other. Views have no rows of
/// their own, and those of a physical table are copied with its logical tables. It checks the
/// privileges on all tables before it copies the first.
final class CopyDatabaseExecutor {
    private static final Duration REFRESH_MAX = Duration.ofSeconds(3);

    /// Executes COPY FROM.
    interface TableLoader {
        /// @return the number of rows
        long load(Statement.CopyFrom copy) throws InterruptedException;
    }

    private final CatalogCache cache;
    private final DdlClient catalog;
    private final CopyToExecutor exports;

    CopyDatabaseExecutor(CatalogCache cache, DdlClient catalog, CopyToExecutor exports) {
        this.cache = cache;
        this.catalog = catalog;
        this.exports = exports;
    }

    /// @return the number of rows
    long run(Statement.CopyDatabase copy, Session session, TableLoader loader)
            throws InterruptedException {
        var storage = exports.storage(copy.path(), copy.connection());
        if (!copy.path().endsWith("/")) {
            throw invalid("COPY DATABASE takes a folder; end its name with /", copy.path());
        }
        // Another frontend may have created a table a moment ago.
        cache.refresh(REFRESH_MAX);
        var schema = catalog.database(copy.schema());
        var tables = cache.names(schema).flatMap(name -> cache.table(name).stream());
        return copy.isExport()
                ? export(
                        copy,
                        tables.filter(CopyDatabaseExecutor::isExported).toList(),
                        storage,
                        session)
                : load(files(copy, tables.toList(), storage), copy, session, loader);
    }

    /// The rows of the other tables name their metrics by ids that no other database has.
    private static boolean isExported(Table table) {
        return !table.isPhysical() && !ExemplarTable.isOne(table);
    }

    private long export(
            Statement.CopyDatabase copy, List<Table> tables, CopyStorage storage, Session session)
            throws InterruptedException {
        var format = ExportFormat.of(copy.path(), copy.options());
        var files = new ArrayList<CopyToExecutor.Export>();
        for (var table : tables) {
            var name = table.name();
            session.client().check(Privilege.READ, new AccessScope.OneTable(name));
            var all =
                    new Statement.Select(
                            "SELECT * FROM %s.%s"
                                    .formatted(
                                            Quoting.name(name.schema()),
                                            Quoting.name(name.table())),
                            name.schema());
            var path = copy.path() + TableFileNames.stem(name.table()) + format.extension();
            storage.check(path);
            files.add(
                    new CopyToExecutor.Export(
                            CopyToExecutor.between(all, table, copy.options()), path));
        }
        return exports.write(files, format, storage, session);
    }

    /// Finds the path of each table that has a file.
    private static Map<TableName, String> files(
            Statement.CopyDatabase copy, List<Table> tables, CopyStorage storage)
            throws InterruptedException {
        var byStem = new HashMap<String, Table>();
        // GreptimeDB names files as their tables, whatever characters these have.
        tables.forEach(table -> byStem.put(table.name().table(), table));
        tables.forEach(table -> byStem.put(TableFileNames.stem(table.name().table()), table));
        var isChosen = choice(copy.options());
        var paths = new LinkedHashMap<TableName, String>();
        for (var path : storage.list(copy.path())) {
            var name = path.substring(copy.path().length());
            if (!isChosen.test(name)) {
                continue;
            }
            var table = byStem.get(TableFileNames.stemOfFile(name));
            if (table == null) {
                throw TerraneException.rejected(
                        ErrorCode.TABLE_NOT_FOUND,
                        "the database %s has no table for a file; create it, or choose files by"
                                + " PATTERN: path=%s",
                        copy.schema(),
                        path);
            }
            if (table.isPhysical()) {
                throw invalid(
                        "a physical table takes rows only through its logical tables; leave its"
                                + " file out by PATTERN",
                        path);
            }
            if (paths.put(table.name(), path) != null) {
                throw invalid("a table has two files; choose by FORMAT or PATTERN", path);
            }
        }
        if (paths.isEmpty()) {
            throw invalid(
                    "the folder has no file of a table; check its name, FORMAT and PATTERN",
                    copy.path());
        }
        return paths;
    }

    /// Leaves out folders, hidden files, and others such as scripts.
    private static Predicate<String> choice(FileOptions options) {
        try {
            var pattern = Pattern.compile(options.text(FileOption.PATTERN).orElse(""));
            return name ->
                    !name.contains("/")
                            && !name.startsWith(".")
                            && FileFormat.ofFileName(name)
                                    .filter(format -> options.format().orElse(format) == format)
                                    .isPresent()
                            && pattern.matcher(name).find();
        } catch (PatternSyntaxException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "PATTERN is no regular expression: " + e.getDescription(),
                    e);
        }
    }

    private static long load(
            Map<TableName, String> paths,
            Statement.CopyDatabase copy,
            Session session,
            TableLoader loader)
            throws InterruptedException {
        for (var table : paths.keySet()) {
            session.client().check(Privilege.WRITE, new AccessScope.OneTable(table));
        }
        var values = new TreeMap<>(copy.options().values());
        values.keySet().removeAll(List.of(FileOption.PATTERN, FileOption.PARALLELISM));
        var ofFile = new FileOptions(values, false);
        long rowCount = 0;
        for (var file : paths.entrySet()) {
            try {
                rowCount +=
                        loader.load(
                                new Statement.CopyFrom(
                                        file.getKey(),
                                        List.of(),
                                        file.getValue(),
                                        ofFile,
                                        copy.connection(),
                                        Long.MAX_VALUE));
            } catch (TerraneException e) {
                throw rowCount == 0 ? e : partly(rowCount, file.getKey(), e);
            }
        }
        return rowCount;
    }

    private static TerraneException partly(long rowCount, TableName failed, TerraneException e) {
        return new TerraneException.Uncertain(
                ErrorCode.PARTLY_WRITTEN,
                "%d rows of other tables are written, then %s failed (%s); repeat the statement, or"
                                .formatted(rowCount, failed.table(), e.text())
                        + " choose the remaining files by PATTERN",
                e);
    }

    private static TerraneException invalid(String reason, String path) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "%s: path=%s", reason, path);
    }
}
