package terrane.query.propose;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.query.file.FileFormat;
import terrane.query.file.FileRecord;
import terrane.query.file.RecordReader;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// What the columns of some files look like, from all their rows.
public final class FileProfile {
    /// What Hive's folders have for NULL.
    private static final String NO_FOLDER_VALUE = "__HIVE_DEFAULT_PARTITION__";

    private static final Pattern TIME_OR_EPOCH =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d.*|\\d{10,}(\\.\\d+)?");

    private static final int PROGRESS_ROWS = 1 << 15;

    private final String name;
    private final Map<String, ColumnProfile> columns = new LinkedHashMap<>();
    private long rows;

    private FileProfile(String name) {
        this.name = name;
    }

    /// @param progress gets a line for people now and then
    public static FileProfile of(List<? extends ProfiledFile> files, Consumer<String> progress)
            throws InterruptedException {
        var first = files.getFirst().name();
        var profile =
                new FileProfile(
                        files.size() == 1
                                ? first
                                : "%s and %d more".formatted(first, files.size() - 1));
        for (var file : files) {
            file.open(reader -> profile.add(file, reader, progress));
        }
        if (profile.columns.isEmpty()) {
            throw invalid("%s is empty, so there is no table to propose", profile.name);
        }
        return profile;
    }

    private void add(ProfiledFile file, RecordReader reader, Consumer<String> progress)
            throws InterruptedException {
        var columnsBefore = columns();
        var cells = cells(file, reader);
        if (!columnsBefore.isEmpty() && !cells.isEmpty()) {
            refuseOtherTable(file, cells, columnsBefore);
        }
        var inFolders = new LinkedHashMap<ColumnProfile, String>();
        file.folderValues()
                .forEach((folder, value) -> {
                    var column = column(folder, file);
                    column.markPartition();
                    if (!cells.contains(column) && !value.equals(NO_FOLDER_VALUE)) {
                        inFolders.put(column, value);
                    }
                });
        Supplier<String> place = () -> file.name() + ", " + reader.position();
        boolean hasTypes = !reader.format().isDelimited();
        while (reader.next()) {
            for (int cell = 0; cell < cells.size(); cell++) {
                add(cells.get(cell), reader.record(), cell, hasTypes, place);
            }
            inFolders.forEach((column, value) -> column.add(value, false, rows, file::name));
            if (++rows % PROGRESS_ROWS == 0) {
                progress.accept(
                        String.format(
                                Locale.ROOT,
                                "reading %s to propose a table: %,d rows",
                                file.name(),
                                rows));
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private void add(
            ColumnProfile column,
            FileRecord record,
            int cell,
            boolean hasTypes,
            Supplier<String> place) {
        var kind = record.kind(cell);
        boolean isTyped =
                switch (kind) {
                    case REAL, TIME, LOCAL_TIME, VALUE -> true;
                    case WHOLE -> rows >= ColumnProfile.SAMPLE_ROWS;
                    case ABSENT, NULL, REPEATED, BARE, TEXT, NUMBER, DOCUMENT -> false;
                };
        boolean isSettled =
                rows >= ColumnProfile.SAMPLE_ROWS
                        && (kind == FileRecord.Kind.BARE || kind == FileRecord.Kind.TEXT)
                        && column.isText();
        if (isSettled || (isTyped && column.declared().isPresent())) {
            column.count();
            return;
        }
        if (rows >= ColumnProfile.SAMPLE_ROWS
                && (kind == FileRecord.Kind.BARE
                        || kind == FileRecord.Kind.NUMBER
                        || (kind == FileRecord.Kind.TEXT && !hasTypes))
                && column.addCommon(record.bytes(), record.start(cell), record.end(cell))) {
            return;
        }
        var text = record.text(cell);
        if (text != null && kind == FileRecord.Kind.DOCUMENT) {
            column.addDocument(text, rows, place);
        } else if (text != null) {
            column.add(text, hasTypes && kind == FileRecord.Kind.TEXT, rows, place);
        }
    }

    /// Files of one table may gain or lose some columns over time, but not both at once.
    private static void refuseOtherTable(
            ProfiledFile file, List<ColumnProfile> cells, List<ColumnProfile> before) {
        var own = cells.stream().filter(column -> !column.name().isEmpty()).toList();
        var known = before.stream().filter(column -> !column.isPartition()).toList();
        if (FileFormat.ofFileName(file.name()).orElse(FileFormat.CSV) != FileFormat.JSON
                && !before.containsAll(own)
                && !own.containsAll(known)) {
            throw invalid(
                    "%s has other columns than the files before it: %s, not %s. Import each file"
                            + " into its own table, as 'terrane import greptime FOLDER' does, or"
                            + " first create one table for all",
                    file.name(),
                    own.stream().map(ColumnProfile::name).toList(),
                    known.stream().map(ColumnProfile::name).toList());
        }
    }

    /// The profile of each cell. Those without a name get one that no table will have.
    private List<ColumnProfile> cells(ProfiledFile file, RecordReader reader) {
        var names = names(file, reader);
        var cells = new ArrayList<ColumnProfile>();
        for (int cell = 0; cell < names.size(); cell++) {
            var own = names.get(cell);
            var column = own.isBlank() ? new ColumnProfile("", file.options()) : column(own, file);
            if (cells.contains(column)) {
                throw invalid(
                        "%s: columns %d and %d are both named %s; rename one, or name all with"
                                + " --columns",
                        file.name(), cells.indexOf(column) + 1, cell + 1, column.name());
            }
            reader.type(cell).ifPresent(type -> declare(column, type, file));
            cells.add(column);
        }
        return cells;
    }

    private static void declare(ColumnProfile column, ColumnType type, ProfiledFile file) {
        var known = column.declared().orElse(type);
        if (!column.declare(type)) {
            throw invalid(
                    "%s has column %s as %s, and an earlier file as %s; create the table first",
                    file.name(), column.name(), type.label(), known.label());
        }
    }

    /// As the reader will match them: `--columns` picks columns by their names, or renames all.
    private static List<String> names(ProfiledFile file, RecordReader reader) {
        var names = reader.names();
        var listed = file.columns().stream().map(TableWishes::columnName).toList();
        var own = names.stream().map(TableWishes::columnName).toList();
        if (listed.isEmpty()) {
            refuseValues(file, reader);
            return names;
        }
        if (reader.hasNames() && own.containsAll(listed)) {
            return own.stream().map(each -> listed.contains(each) ? each : "").toList();
        }
        if (!names.isEmpty()
                && (listed.size() != names.size() || reader.format() == FileFormat.JSON)) {
            throw invalid(
                    "--columns must have names of %s, or one name for each of its %d columns: %s",
                    file.name(), names.size(), names);
        }
        return listed;
    }

    private static void refuseValues(ProfiledFile file, RecordReader reader) {
        if (reader.format().isDelimited()
                && reader.names().stream().anyMatch(TIME_OR_EPOCH.asMatchPredicate())) {
            throw invalid(
                    "%s seems to have no header: %s; add --header false, and name its columns with"
                            + " --columns",
                    file.name(), TerraneException.quoted(String.join(",", reader.names())));
        }
    }

    private ColumnProfile column(String inFile, ProfiledFile file) {
        return columns.computeIfAbsent(
                TableWishes.columnName(inFile), own -> new ColumnProfile(own, file.options()));
    }

    /// Names the files in a message.
    public String name() {
        return name;
    }

    long rows() {
        return rows;
    }

    List<ColumnProfile> columns() {
        return List.copyOf(columns.values());
    }

    /// @param flag that names the column
    ColumnProfile named(String column, String flag) {
        var found = columns.get(TableWishes.columnName(column));
        if (found == null) {
            throw invalid(
                    "%s names %s, which is no column of %s: columns=%s",
                    flag, TerraneException.quoted(column), name, columns.keySet());
        }
        return found;
    }

    private static TerraneException invalid(String format, Object... arguments) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, arguments);
    }
}
