package terrane.query.propose;

import static terrane.query.propose.CellKind.BOOLEAN;
import static terrane.query.propose.CellKind.CODE;
import static terrane.query.propose.CellKind.DATE;
import static terrane.query.propose.CellKind.INTEGER;
import static terrane.query.propose.CellKind.LOCAL_NUMBER;
import static terrane.query.propose.CellKind.LOCAL_TIME;
import static terrane.query.propose.CellKind.PLACEHOLDER;
import static terrane.query.propose.CellKind.REAL;
import static terrane.query.propose.CellKind.TEXT;
import static terrane.query.propose.CellKind.TIMESTAMP;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.query.file.FileOptions;
import terrane.query.sql.parse.CreateTablePrinter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A table for files.
///
/// @param remarks why a column has a type that the user may not expect
public record TableProposal(String sql, List<String> remarks) {
    private static final int TAGS_MAX = 8;
    private static final int TAG_CHARS_MAX = 100;

    /// Of fewer rows nothing shows whether values repeat, so short texts are taken for tags.
    private static final int FEW_ROWS = 100;

    /// @throws TerraneException.Rejected if something is ambiguous; it names the flag that decides
    public static TableProposal of(
            String table, FileProfile files, TableWishes wishes, FileOptions options) {
        wishes.types().keySet().forEach(name -> files.named(name, "--type"));
        var choice = new TimeIndexChoice(files, wishes, options);
        var time = choice.column();
        var lines = new ArrayList<String>();
        var remarks = new ArrayList<String>();
        for (var column : files.columns()) {
            var given = wishes.type(column.name());
            if (given.isEmpty() && column != time) {
                refuseAmbiguous(column);
                remark(column).ifPresent(remarks::add);
            }
            var type = column == time ? choice.type(column) : column.type();
            var sql = given.map(TableWishes::sql).orElse(CreateTablePrinter.type(type));
            lines.add(Quoting.name(column.name()) + " " + sql);
        }
        lines.add("TIME INDEX (" + Quoting.name(time.name()) + ")");
        var tags = tags(files, wishes, time);
        if (!tags.isEmpty()) {
            lines.add(
                    tags.stream()
                            .map(tag -> Quoting.name(tag.name()))
                            .collect(Collectors.joining(", ", "PRIMARY KEY (", ")")));
        }
        var sql =
                "CREATE TABLE IF NOT EXISTS %s (\n  %s\n)%s"
                        .formatted(
                                Quoting.name(table),
                                String.join(",\n  ", lines),
                                wishes.keepsLast() ? "" : " WITH (append_mode = 'true')");
        return new TableProposal(sql, remarks);
    }

    private static void refuseAmbiguous(ColumnProfile column) {
        var number = column.example(LOCAL_NUMBER);
        if (number.isPresent() && column.isOnly(INTEGER, REAL, LOCAL_NUMBER, PLACEHOLDER)) {
            throw ambiguous(
                    column,
                    number.get(),
                    "may be a number; say how numbers are written with --decimal-separator ',' or"
                            + " --thousands-separator ','");
        }
        var placeholder = column.example(PLACEHOLDER);
        boolean isTyped =
                column.isOnly(PLACEHOLDER, INTEGER, REAL)
                        || column.isOnly(PLACEHOLDER, DATE, TIMESTAMP)
                        || column.isOnly(PLACEHOLDER, BOOLEAN);
        if (placeholder.isPresent() && isTyped && !column.isOnly(PLACEHOLDER)) {
            throw ambiguous(
                    column,
                    placeholder.get(),
                    "may stand for no value; say so with --null '%s'"
                            .formatted(placeholder.get().text()));
        }
    }

    private static TerraneException ambiguous(
            ColumnProfile column, ColumnProfile.Example cell, String advice) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s, column %s: %s %s, or keep it as text with --type '%s=STRING'",
                cell.place(),
                column.name(),
                TerraneException.quoted(cell.text()),
                advice,
                column.name());
    }

    private static Optional<String> remark(ColumnProfile column) {
        if (column.type() != ColumnType.STRING || column.declared().isPresent()) {
            return Optional.empty();
        }
        if (column.values() == 0) {
            return Optional.of(column.name() + " is text because it is empty; --type changes that");
        }
        if (column.isOnly(LOCAL_TIME)) {
            return column.example()
                    .map(cell -> because(column, cell) + "; --timestamp-format reads it as a time");
        }
        boolean hasValues =
                List.of(INTEGER, REAL, DATE, TIMESTAMP).stream()
                        .anyMatch(kind -> column.example(kind).isPresent());
        return column.example(TEXT)
                .filter(_ -> hasValues)
                .or(() -> column.example(CODE))
                .map(cell -> because(column, cell));
    }

    private static String because(ColumnProfile column, ColumnProfile.Example cell) {
        return "%s is text because of %s in %s"
                .formatted(column.name(), TerraneException.quoted(cell.text()), cell.place());
    }

    private static List<ColumnProfile> tags(
            FileProfile files, TableWishes wishes, ColumnProfile time) {
        if (wishes.tags().isEmpty()) {
            return repeatingTexts(files, wishes, time);
        }
        var tags = wishes.tags().get().stream().map(name -> files.named(name, "--tags")).toList();
        if (tags.contains(time)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is the time index; leave it out of --tags",
                    time.name());
        }
        return tags.stream().distinct().toList();
    }

    /// Takes columns of short texts for as long as a series has two rows of the sample on average.
    private static List<ColumnProfile> repeatingTexts(
            FileProfile files, TableWishes wishes, ColumnProfile time) {
        int rows = (int) Math.min(files.rows(), ColumnProfile.SAMPLE_ROWS);
        long[] series = new long[rows];
        var tags = new ArrayList<ColumnProfile>();
        for (var column : files.columns()) {
            var type = wishes.type(column.name()).map(c -> c.type()).orElse(column.type());
            boolean isShortText =
                    type == ColumnType.STRING
                            && column.values() * 2 > files.rows()
                            && column.longestChars() <= TAG_CHARS_MAX
                            && !column.isOnly(LOCAL_TIME)
                            && !column.name().matches("(.*_)?(message|msg|note|comment|text)s?");
            if (column == time || !(isShortText || column.isPartition())) {
                continue;
            }
            long[] before = series;
            long[] with = new long[rows];
            Arrays.setAll(with, row -> before[row] * 0x9E3779B97F4A7C15L + column.sampleHash(row));
            boolean repeats = rows < FEW_ROWS || Arrays.stream(with).distinct().count() * 2 <= rows;
            if (column.isPartition() || (repeats && tags.size() < TAGS_MAX)) {
                tags.add(column);
                series = with;
            }
        }
        return tags;
    }
}
