package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Decides which cell of a file goes into which column of a table.
///
/// Names match whatever their letter case and the blanks around them. A column that is left then
/// takes a name that differs only in blanks, hyphens and underscores: `Host Name` for `host_name`.
final class ColumnMatcher {
    private static final Pattern OUTER_BLANKS =
            Pattern.compile("^[\\s\\p{Z}\\uFEFF]+|[\\s\\p{Z}\\uFEFF]+$");
    private static final Pattern WORD_BREAKS = Pattern.compile("[\\s\\p{Z}\\uFEFF_-]+");
    private static final int NAMES_SHOWN_MAX = 30;

    /// @param cells by their columns
    /// @param constants what the folders say about columns that the file does not have
    /// @param skipped names in the file and its folders that no column has
    /// @param missingKeys columns of the key that get their default or NULL
    record Match(
            Map<Column, Integer> cells,
            Map<Column, String> constants,
            List<String> skipped,
            List<String> missingKeys) {}

    private final RecordReader reader;
    private final BatchReader.Target target;
    private final List<String> names;

    private ColumnMatcher(RecordReader reader, BatchReader.Target target) {
        this.reader = reader;
        this.target = target;
        this.names = reader.names();
    }

    static Match match(RecordReader reader, BatchReader.Target target) {
        return new ColumnMatcher(reader, target).match();
    }

    static String stripped(String name) {
        return OUTER_BLANKS.matcher(name).replaceAll("");
    }

    private static String key(String name) {
        return Normalizer.normalize(stripped(name), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }

    static String looseKey(String name) {
        var loose =
                WORD_BREAKS
                        .matcher(Normalizer.normalize(key(name), Normalizer.Form.NFKC))
                        .replaceAll("");
        return loose.isEmpty() && !name.isEmpty() ? name : loose;
    }

    private Match match() {
        var listed = listed();
        if (names.isEmpty()) {
            return new Match(Map.of(), Map.of(), List.of(), List.of());
        }
        var folders = List.copyOf(target.folderValues().keySet());
        var inFolders = byName(target.schema().columns(), folders);
        var cells = cells(listed, inFolders);
        var constants = new LinkedHashMap<Column, String>();
        inFolders.forEach((column, folder) -> {
            if (!cells.containsKey(column)) {
                constants.put(column, target.folderValues().getOrDefault(folders.get(folder), ""));
            }
        });
        var skipped = new ArrayList<>(reader.hasNames() ? others(names, cells) : List.of());
        var missing =
                target.schema().columns().stream()
                        .filter(column ->
                                !cells.containsKey(column) && !constants.containsKey(column))
                        .toList();
        checkHeader(cells, skipped, missing);
        var missingKeys = checkMissing(missing, skipped);
        skipped.addAll(others(folders, inFolders));
        return new Match(cells, constants, skipped, missingKeys);
    }

    private List<Column> listed() {
        var columns = new ArrayList<Column>();
        for (var name : target.columns()) {
            var column =
                    target.schema()
                            .column(name)
                            .or(() -> target.schema().namesake(name))
                            .orElseThrow(() ->
                                    TerraneException.rejected(
                                            ErrorCode.COLUMN_NOT_FOUND,
                                            "the table has no column '%s'; it has: %s",
                                            name,
                                            shownColumns(target.schema().columns())));
            if (columns.contains(column)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_SQL, "column '%s' is named twice", name);
            }
            columns.add(column);
        }
        return columns;
    }

    private Map<Column, Integer> cells(List<Column> listed, Map<Column, Integer> inFolders) {
        var wanted = listed.isEmpty() ? target.schema().columns() : listed;
        if (!reader.hasNames()) {
            var rest = wanted.stream().filter(column -> !inFolders.containsKey(column)).toList();
            return byPosition(listed.isEmpty() && rest.size() == names.size() ? rest : wanted);
        }
        var cells = byName(wanted, names);
        var absent =
                listed.stream()
                        .filter(column ->
                                !cells.containsKey(column) && !inFolders.containsKey(column))
                        .toList();
        if (absent.isEmpty()) {
            return cells;
        }
        // The list renames the header, unless a name in both says that their orders differ.
        var renamed = byPosition(listed);
        if (reader.format() == FileFormat.JSON
                || listed.size() != names.size()
                || !renamed.entrySet().containsAll(cells.entrySet())) {
            throw reader.source.refusal(
                    ("the file has no column %s; it has: %s. A list of columns must have names of"
                         + " the file, or one name for each of its columns in their order")
                            .formatted(shownColumns(absent), shown(names)));
        }
        return renamed;
    }

    private static Map<Column, Integer> byPosition(List<Column> columns) {
        var cells = new LinkedHashMap<Column, Integer>();
        columns.forEach(column -> cells.put(column, cells.size()));
        return cells;
    }

    private Map<Column, Integer> byName(List<Column> columns, List<String> given) {
        var cells = new LinkedHashMap<Column, Integer>();
        List<UnaryOperator<String>> keys =
                List.of(
                        name -> name.toLowerCase(Locale.ROOT),
                        ColumnMatcher::key,
                        ColumnMatcher::looseKey);
        for (var key : keys) {
            var free =
                    IntStream.range(0, given.size())
                            .filter(cell -> !cells.containsValue(cell))
                            .boxed()
                            .collect(Collectors.groupingBy(cell -> key.apply(given.get(cell))));
            var namesakes =
                    columns.stream()
                            .collect(
                                    Collectors.groupingBy(
                                            column -> key.apply(column.name()),
                                            LinkedHashMap::new,
                                            Collectors.toList()));
            namesakes.forEach((name, alike) -> {
                var found = free.getOrDefault(name, List.of());
                if (alike.size() == 1 && !found.isEmpty() && !cells.containsKey(alike.getFirst())) {
                    refuseRepeated(alike.getFirst(), found, given);
                    cells.put(alike.getFirst(), found.getFirst());
                }
            });
        }
        return cells;
    }

    private void refuseRepeated(Column column, List<Integer> found, List<String> given) {
        if (found.size() > 1) {
            throw reader.source.refusal(
                    "columns %d and %d, %s and %s, are both the table's '%s'; rename one of them"
                            .formatted(
                                    found.get(0) + 1,
                                    found.get(1) + 1,
                                    TerraneException.quoted(given.get(found.get(0))),
                                    TerraneException.quoted(given.get(found.get(1))),
                                    column.name()));
        }
    }

    /// Columns without a name are reported only if they have a value.
    private static List<String> others(List<String> given, Map<Column, Integer> cells) {
        return IntStream.range(0, given.size())
                .filter(cell -> !cells.containsValue(cell) && !given.get(cell).isEmpty())
                .mapToObj(given::get)
                .toList();
    }

    private void checkHeader(
            Map<Column, Integer> cells, List<String> skipped, List<Column> missing) {
        var options = reader.options;
        if (cells.isEmpty()) {
            var advice =
                    reader.format().isDelimited()
                            ? "; set %s if it has no header, or check %s and %s"
                                    .formatted(
                                            options.example(FileOption.HEADER, "false"),
                                            options.label(FileOption.DELIMITER),
                                            options.label(FileOption.QUOTE))
                            : "";
            throw reader.source.refusal(
                    "the file names no column of the table; it has: %s; the table has: %s%s"
                            .formatted(
                                    shown(names), shownColumns(target.schema().columns()), advice));
        }
        boolean mustMatch = options.text(FileOption.HEADER).equals(Optional.of("match"));
        var lacking = target.columns().isEmpty() ? missing : List.<Column>of();
        if ((mustMatch || options.isOn(FileOption.STRICT_HEADERS))
                && !(skipped.isEmpty() && lacking.isEmpty())) {
            throw reader.source.refusal(
                    ("%s wants exactly the table's columns; only in the file: %s; only in "
                                    + "the table: %s")
                            .formatted(
                                    options.label(
                                            mustMatch
                                                    ? FileOption.HEADER
                                                    : FileOption.STRICT_HEADERS),
                                    shown(skipped),
                                    shownColumns(lacking)));
        }
    }

    /// Rows without a part of their key overwrite each other. The user may ask for that, by a list
    /// of columns or the option. A default or append mode also allows it, unless the file has a
    /// column that may be the key under another name.
    private List<String> checkMissing(List<Column> missing, List<String> skipped) {
        boolean isAsked =
                !target.columns().isEmpty() || reader.options.isOn(FileOption.ALLOW_MISSING_KEYS);
        var keys = new ArrayList<String>();
        for (var column : missing) {
            boolean hasDefault = column.defaultValue().isPresent();
            if (!column.nullable() && !hasDefault) {
                throw missing(column, skipped, "");
            }
            if (column.semantic() == Column.Semantic.FIELD || isAsked) {
                continue;
            }
            boolean isHarmless = hasDefault || target.schema().mergeMode() == MergeMode.APPEND;
            if (!isHarmless || !skipped.isEmpty()) {
                throw missing(
                        column,
                        skipped,
                        ("; %s writes the rows without it, and those with the same key "
                                        + "overwrite each other")
                                .formatted(
                                        reader.options.example(
                                                FileOption.ALLOW_MISSING_KEYS, "true")));
            }
            keys.add(column.name());
        }
        return keys;
    }

    private TerraneException missing(Column column, List<String> skipped, String more) {
        var role =
                switch (column.semantic()) {
                    case TAG -> "part of the primary key";
                    case TIMESTAMP -> "the time index";
                    case FIELD -> "NOT NULL";
                };
        var listing = reader.options.areFlags() ? "with --columns a,b" : "as in COPY t (a, b) FROM";
        var advice =
                skipped.isEmpty()
                        ? "; add it"
                        : "; the table has no %s: rename the column in the file"
                                .formatted(shown(skipped));
        if (!skipped.isEmpty() && reader.format() != FileFormat.JSON) {
            advice += ", or list the table's columns in the file's order, " + listing;
        }
        return reader.source.refusal(
                "the file has no column '%s', which is %s%s%s"
                        .formatted(column.name(), role, advice, more));
    }

    private static String shownColumns(List<Column> columns) {
        return shown(columns.stream().map(Column::name).toList());
    }

    static String shown(List<String> names) {
        var first =
                names.stream()
                        .limit(NAMES_SHOWN_MAX)
                        .map(TerraneException::quoted)
                        .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? "none"
                : first
                        + (names.size() > NAMES_SHOWN_MAX
                                ? " and %d more".formatted(names.size() - NAMES_SHOWN_MAX)
                                : "");
    }
}
