package terrane.cli.importing.greptime;

import terrane.cli.importing.file.FileListing;
import terrane.cli.importing.file.LocalFile;
import terrane.cli.importing.file.TableProvider;
import terrane.cli.importing.greptime.ExportedSchema.ExportedTable;
import terrane.cli.importing.greptime.ExportedSchema.ExportedView;
import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.ImportRun;
import terrane.cli.importing.run.ImportSource;
import terrane.cli.importing.table.LoadProgress;
import terrane.cli.importing.table.RowFile;
import terrane.cli.importing.table.TableLoad;
import terrane.cli.importing.table.TargetTable;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.MetricTables;
import terrane.core.table.TableName;
import terrane.query.file.FileOptions;
import terrane.query.text.TextInput;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Creates the databases, tables and views of an export, and imports its files. What Terrane
/// refuses of one table or view is reported at the end, and does not keep the others out.
public final class GreptimeImport implements ImportSource {
    private static final String DATABASE_SCRIPT = "create_database.sql";
    private static final String TABLES_SCRIPT = "create_tables.sql";

    /// The export's folder, the catalog's, the database's.
    private static final int DEPTH_MAX = 2;

    private final List<Path> folders;
    private final Optional<String> database;
    private final FileOptions options;

    private record Load(TargetTable table, List<RowFile> files) {}

    /// @param database the value of `--db`
    public GreptimeImport(Path folder, Optional<String> database, FileOptions options) {
        if (!Files.isDirectory(folder)) {
            throw invalid("%s is no folder; name the one that the export has written", folder);
        }
        var exported = databaseFolders(folder);
        this.folders = exported.isEmpty() ? List.of(folder) : exported;
        this.database = database;
        this.options = options;
        if (folders.size() > 1 && database.isPresent()) {
            throw invalid(
                    "the export has %d databases and --db names one; leave it out, or name the"
                            + " folder of one database, such as %s",
                    folders.size(), folders.getFirst());
        }
    }

    /// Whether it is the folder of an export, of its catalog or of one of its databases.
    public static boolean accepts(Path path) {
        return Files.isDirectory(path) && !databaseFolders(path).isEmpty();
    }

    private static List<Path> databaseFolders(Path folder) {
        try (var paths = Files.walk(folder.resolve("."), DEPTH_MAX)) {
            return paths.filter(GreptimeImport::isExported).map(Path::normalize).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + folder, e);
        }
    }

    private static boolean isExported(Path folder) {
        return Stream.of(DATABASE_SCRIPT, TABLES_SCRIPT, "copy_from.sql")
                .anyMatch(name -> Files.isRegularFile(folder.resolve(name)));
    }

    private static TerraneException invalid(String format, Object... arguments) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, arguments);
    }

    @Override
    public String identity() {
        return "greptime " + folders.stream().map(Path::toAbsolutePath).toList();
    }

    @Override
    public List<CountComparison> run(ImportRun run) throws InterruptedException {
        var loads = new ArrayList<Load>();
        for (var folder : folders) {
            loads.addAll(prepare(run, folder));
        }
        var progress =
                new LoadProgress(run, loads.stream().flatMap(l -> l.files().stream()).toList());
        var counts = new ArrayList<CountComparison>();
        for (var load : loads) {
            try {
                counts.add(TableLoad.load(run, load.table(), load.files(), progress));
            } catch (TerraneException.Rejected e) {
                run.problem("all or some rows of %s: %s".formatted(load.table().label(), e.text()));
            }
        }
        return counts;
    }

    private static String script(Path folder, String name) {
        var file = folder.resolve(name);
        try {
            return Files.exists(file) ? TextInput.read(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private List<Load> prepare(ImportRun run, Path folder) throws InterruptedException {
        var source =
                isExported(folder)
                        ? String.valueOf(folder.toAbsolutePath().normalize().getFileName())
                        : run.database();
        var name = database.orElse(source);
        var files = FileListing.byTable(folder, options);
        if (files.isEmpty() && !isExported(folder)) {
            throw invalid("%s has neither %s nor files of tables", folder, TABLES_SCRIPT);
        }
        var provider = new TableProvider(run);
        if (isExported(folder)) {
            provider.provideDatabase(
                    name, ExportedSchema.createDatabase(name, script(folder, DATABASE_SCRIPT)));
        }
        var schema = schema(folder, source, name);
        schema.problems().forEach(problem -> run.problem(name + ": " + problem));
        var tables = new HashMap<String, TargetTable>();
        for (var table : schema.tables()) {
            create(run, provider, table).ifPresent(made -> tables.put(made.name().table(), made));
        }
        createViews(run, name, schema.views());
        boolean hasScript = Files.exists(folder.resolve(TABLES_SCRIPT));
        var loads = new ArrayList<Load>();
        for (var entry : files.entrySet()) {
            var table = Optional.ofNullable(tables.get(entry.getKey()));
            if (table.isEmpty()) {
                var wanted = TableName.of(name, entry.getKey());
                table = find(run, provider, wanted, entry.getValue(), hasScript);
            }
            // Older releases also export a physical table, with the rows of its logical ones.
            table.filter(each -> !each.schema().options().containsKey(MetricTables.PHYSICAL))
                    .ifPresent(each -> loads.add(new Load(each, List.copyOf(entry.getValue()))));
        }
        noteMissingFiles(run, schema, files);
        return loads;
    }

    private static ExportedSchema schema(Path folder, String source, String name) {
        try {
            return ExportedSchema.parse(script(folder, TABLES_SCRIPT), source, name);
        } catch (TerraneException.Rejected e) {
            throw invalid("%s: %s", folder.resolve(TABLES_SCRIPT), e.text());
        }
    }

    /// An export of schemas alone has no files at all.
    private static void noteMissingFiles(
            ImportRun run, ExportedSchema schema, Map<String, List<LocalFile>> files) {
        for (var table : schema.tables()) {
            var name = table.parsed().name();
            if (!files.isEmpty() && !table.isPhysical() && !files.containsKey(name.table())) {
                run.note(
                        "the export has no file for %s.%s, which gets no rows"
                                .formatted(name.schema(), name.table()));
            }
        }
    }

    private static Optional<TargetTable> create(
            ImportRun run, TableProvider provider, ExportedTable table)
            throws InterruptedException {
        var name = table.parsed().name();
        try {
            var known = TargetTable.find(run, name);
            return known.isPresent() ? known : Optional.of(provider.create(name, table.sql()));
        } catch (TerraneException.Rejected e) {
            run.problem("table %s.%s: %s".formatted(name.schema(), name.table(), e.text()));
            return Optional.empty();
        }
    }

    /// For a file without a statement.
    private static Optional<TargetTable> find(
            ImportRun run,
            TableProvider provider,
            TableName name,
            List<LocalFile> files,
            boolean hasScript)
            throws InterruptedException {
        var known = TargetTable.find(run, name);
        if (known.isPresent()) {
            return known;
        }
        if (!hasScript) {
            return Optional.of(provider.propose(name, files));
        }
        run.problem(
                "%s: create its table in %s, and repeat the command"
                        .formatted(files.getFirst().name(), name.schema()));
        return Optional.empty();
    }

    /// A view may read another that comes later, so each round tries again those that failed.
    private static void createViews(ImportRun run, String database, List<ExportedView> views)
            throws InterruptedException {
        var existing = new TableProvider(run).tableNames(database);
        var left = views.stream().filter(view -> !existing.contains(view.name())).toList();
        var failures = new LinkedHashMap<ExportedView, String>();
        while (!left.isEmpty()) {
            failures.clear();
            for (var view : left) {
                try {
                    run.execute(view.sql(), database);
                } catch (TerraneException.Rejected e) {
                    failures.put(view, e.text());
                }
            }
            left = failures.size() == left.size() ? List.of() : List.copyOf(failures.keySet());
        }
        failures.forEach((view, text) ->
                run.problem("view %s.%s: %s".formatted(database, view.name(), text)));
    }
}
