package terrane.cli.importing.file;

import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.ImportRun;
import terrane.cli.importing.run.ImportSource;
import terrane.cli.importing.run.InputFile;
import terrane.cli.importing.table.LoadProgress;
import terrane.cli.importing.table.RowFile;
import terrane.cli.importing.table.TableLoad;
import terrane.cli.importing.table.TargetTable;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.MetricTables;
import terrane.core.table.TableName;
import terrane.query.file.FileOptions;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Imports files and folders, each into the table of its name or all into that of `--table`.
public final class FileImport implements ImportSource {
    private final Map<InputFile, List<LocalFile>> arguments = new LinkedHashMap<>();
    private final List<Path> passedOver = new ArrayList<>();
    private final TableFlags flags;

    /// @throws TerraneException.Rejected if a path has no file to read
    public FileImport(List<InputFile> inputs, TableFlags flags, FileOptions options) {
        this.flags = flags;
        var seen = new HashSet<String>();
        for (var input : inputs) {
            if (input.digest().isPresent() && flags.table().isEmpty()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "name the table for %s with --table",
                        input.name());
            }
            var listing = FileListing.of(input, options, flags.columns());
            passedOver.addAll(listing.passedOver());
            var fresh = listing.files().stream().filter(file -> seen.add(file.identity())).toList();
            if (!fresh.isEmpty()) {
                arguments.put(input, fresh);
            }
        }
    }

    @Override
    public String identity() {
        return "files"; // the state is kept for each table
    }

    @Override
    public List<CountComparison> run(ImportRun run) throws InterruptedException {
        if (!passedOver.isEmpty()) {
            run.note(
                    "leaving out %d files of no known format, such as %s; --format reads them"
                            .formatted(passedOver.size(), passedOver.getFirst()));
        }
        var provider = new TableProvider(run);
        var groups = groups(provider.tableNames(run.database()));
        var tables = new LinkedHashMap<TargetTable, List<RowFile>>();
        for (var group : groups.entrySet()) {
            var name = TableName.of(run.database(), group.getKey());
            var known = TargetTable.find(run, name);
            known.ifPresent(this::check);
            tables.put(
                    known.isPresent()
                            ? known.get()
                            : provider.propose(name, group.getValue(), flags.wishes()),
                    List.copyOf(group.getValue()));
        }
        var progress =
                new LoadProgress(run, tables.values().stream().flatMap(List::stream).toList());
        var counts = new ArrayList<CountComparison>();
        for (var table : tables.entrySet()) {
            counts.add(TableLoad.load(run, table.getKey(), table.getValue(), progress));
        }
        return counts;
    }

    private void check(TargetTable table) {
        if (table.schema().options().containsKey(MetricTables.PHYSICAL)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is a physical table; name one of its logical tables with --table",
                    table.label());
        }
        flags.wishes().checkExisting(table.label(), table.schema());
    }

    private Map<String, List<LocalFile>> groups(Set<String> existing) {
        var groups = new LinkedHashMap<String, List<LocalFile>>();
        arguments.forEach((input, files) -> {
            var path = input.path();
            var stem = FileListing.stem(path);
            if (flags.table().isEmpty() && !existing.contains(plain(stem))) {
                refuseFolderOfTables(path, files, existing);
            }
            var name =
                    flags.table()
                            .map(given -> existing.contains(given) ? given : checked(given))
                            .orElse(existing.contains(stem) ? stem : plain(stem));
            groups.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(files);
        });
        return groups;
    }

    /// A folder of COPY DATABASE has a file for each table, and its rows must not be mixed.
    private static void refuseFolderOfTables(
            Path folder, List<LocalFile> files, Set<String> existing) {
        if (files.size() > 1
                && files.stream()
                        .anyMatch(file -> existing.contains(FileListing.stem(file.path())))) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s has files with the names of tables. 'terrane import greptime %s' brings"
                            + " each into its own table, and --table all into one",
                    folder,
                    folder);
        }
    }

    /// As SQL takes a name without quotes.
    private static String checked(String table) {
        if (table.isBlank() || table.contains(".")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--table needs the name of a table alone, not %s; --db names its database",
                    TerraneException.quoted(table));
        }
        return table.toLowerCase(Locale.ROOT);
    }

    private static String plain(String stem) {
        var name = stem.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{M}\\p{N}_]+", "_");
        return name.isEmpty() ? "imported" : name.replaceAll("(?<=.)_$", "");
    }
}
