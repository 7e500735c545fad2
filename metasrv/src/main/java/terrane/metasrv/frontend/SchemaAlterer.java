package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.AppendSwitch;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnDefault;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableAlteration.AddColumn;
import terrane.core.table.TableAlteration.DropColumn;
import terrane.core.table.TableAlteration.ModifyType;
import terrane.core.table.TableAlteration.RenameColumn;
import terrane.core.table.TableAlteration.SetAttribute;
import terrane.core.table.TableAlteration.SetDefault;
import terrane.core.table.TableAlteration.SetOption;
import terrane.core.table.TableSchema;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Computes the schema that an ALTER TABLE gives a table.
final class SchemaAlterer {
    private final Table table;
    private final List<Column> columns;
    private final SortedMap<String, String> options;
    private int nextColumnId;
    private MergeMode mergeMode;

    private SchemaAlterer(Table table) {
        this.table = table;
        this.columns = new ArrayList<>(table.schema().columns());
        this.options = new TreeMap<>(table.options());
        this.nextColumnId = table.schema().nextColumnId();
        this.mergeMode = table.schema().mergeMode();
    }

    /// @return empty if the table is as wanted already
    /// @throws TerraneException.Rejected if a change is not possible; then none is made
    static Optional<TableSchema> alter(Table table, List<TableAlteration> alterations) {
        var alterer = new SchemaAlterer(table);
        alterations.forEach(alterer::apply);
        return alterer.result();
    }

    private Optional<TableSchema> result() {
        var before = table.schema();
        if (columns.equals(before.columns()) && options.equals(before.options())) {
            return Optional.empty();
        }
        if (columns.size() > SchemaRules.COLUMNS_MAX) {
            throw rejected(
                    "a table can have at most %d columns, not %d",
                    SchemaRules.COLUMNS_MAX, columns.size());
        }
        return Optional.of(
                new TableSchema(before.version() + 1, columns, mergeMode, nextColumnId, options));
    }

    private void apply(TableAlteration alteration) {
        switch (alteration) {
            case AddColumn add -> add(add);
            case DropColumn(var name, boolean ifExists) -> {
                if (!ifExists || columns.stream().anyMatch(c -> c.name().equals(name))) {
                    columns.remove(field(name, "dropped"));
                }
            }
            case RenameColumn rename -> rename(rename);
            case ModifyType modify -> modify(modify);
            case SetDefault set -> setDefault(set);
            case SetAttribute(var name, var attribute, var value) -> {
                var column = existing(name);
                if (attribute.equals(Column.FULLTEXT) && column.type() != ColumnType.STRING) {
                    throw rejected("column '%s' is no STRING, as a FULLTEXT INDEX needs", name);
                }
                var attributes = new TreeMap<>(column.attributes());
                if (value.isPresent()) {
                    attributes.put(attribute, value.get());
                } else {
                    attributes.remove(attribute);
                }
                replace(column, column.type(), column.defaultValue(), attributes);
            }
            case SetOption(var name, var value) -> setOption(name, value);
        }
    }

    /// The frontend has had all versions of the rows merged in this attempt.
    private void switchToAppend(Optional<String> attempt) {
        if (mergeMode == MergeMode.APPEND) {
            return;
        }
        if (attempt.filter(id -> id.equals(options.get(AppendSwitch.PREPARING))).isEmpty()) {
            throw rejected("another statement has set append_mode meanwhile; try again");
        }
        mergeMode = MergeMode.APPEND;
        options.remove("merge_mode");
    }

    private void checkMode(String name, Optional<String> value) {
        boolean isSame =
                name.equals("append_mode")
                        ? value.orElse("").equalsIgnoreCase("true")
                                == (mergeMode == MergeMode.APPEND)
                        : value.orElse("").equals("last_non_null")
                                == (mergeMode == MergeMode.LAST_NON_NULL);
        if (!isSame) {
            throw rejected(
                    "%s cannot change, because files were merged as it says; create another table"
                            + " and copy the rows",
                    name);
        }
    }

    private void setOption(String name, Optional<String> value) {
        if (name.equals(AppendSwitch.PREPARED)) {
            switchToAppend(value);
            return;
        }
        if (name.equals("merge_mode") || name.equals("append_mode")) {
            checkMode(name, value);
            options.remove(AppendSwitch.PREPARING);
        }
        if (value.isPresent()) {
            options.put(name, value.get());
        } else {
            options.remove(name);
        }
    }

    private Column existing(String name) {
        return columns.stream()
                .filter(column -> column.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.COLUMN_NOT_FOUND,
                                "table '%s' has no column '%s'",
                                table.name().table(),
                                name));
    }

    private Column field(String name, String what) {
        var column = existing(name);
        if (column.semantic() != Semantic.FIELD) {
            throw rejected(
                    "column '%s' is %s, which cannot be %s",
                    name,
                    column.semantic() == Semantic.TAG ? "in the primary key" : "the time index",
                    what);
        }
        return column;
    }

    private void replace(
            Column column,
            ColumnType type,
            Optional<ColumnDefault> defaultValue,
            SortedMap<String, String> attributes) {
        columns.set(
                columns.indexOf(column),
                new Column(
                        column.id(),
                        column.name(),
                        type,
                        column.semantic(),
                        column.nullable(),
                        defaultValue,
                        column.initialValue(),
                        attributes));
    }

    /// Files and log records know a column by its id, so only the schema changes.
    private void rename(RenameColumn rename) {
        var names = columns.stream().map(Column::name).toList();
        if (rename.isRepeated()
                && !names.contains(rename.column())
                && names.contains(rename.to())) {
            return;
        }
        var column = existing(rename.column());
        if (table.partitions().columns().contains(column.name())) {
            throw rejected(
                    "column '%s' is in the partition rule, and keeps its name; a view can show it"
                            + " under another",
                    column.name());
        }
        if (names.contains(rename.to())) {
            throw TerraneException.rejected(
                    ErrorCode.COLUMN_EXISTS,
                    "column '%s' exists; choose another name",
                    rename.to());
        }
        int place = columns.indexOf(column);
        columns.remove(place);
        SchemaRules.checkColumnName(
                new TableSchema(1, columns, table.schema().mergeMode()), rename.to());
        columns.add(place, column.renamed(rename.to()));
    }

    private void modify(ModifyType modify) {
        var column = field(modify.column(), "changed");
        if (column.type() != modify.type() && !column.type().widensTo(modify.type())) {
            throw rejected(
                    "column '%s' of type %s cannot become %s: only a wider type holds every value"
                            + " that it has",
                    column.name(), column.type().label(), modify.type().label());
        }
        replace(column, modify.type(), column.defaultValue(), column.attributes());
    }

    private void setDefault(SetDefault set) {
        var column = existing(set.column());
        if (set.value().isEmpty()
                && !column.nullable()
                && column.semantic() != Semantic.TIMESTAMP) {
            throw rejected("column '%s' is NOT NULL and keeps its default", column.name());
        }
        replace(column, column.type(), set.value(), column.attributes());
    }

    private void add(AddColumn add) {
        var wanted = add.column();
        var known = columns.stream().filter(c -> c.name().equals(wanted.name())).findFirst();
        if (known.isPresent()) {
            boolean isSame =
                    known.get().type() == wanted.type()
                            && known.get().semantic() == wanted.semantic();
            if (add.ifNotExists() && isSame) {
                return;
            }
            throw TerraneException.rejected(
                    ErrorCode.COLUMN_EXISTS,
                    "column exists: table=%s column=%s type=%s",
                    table.name(),
                    wanted.name(),
                    known.get().type().label());
        }
        SchemaRules.checkNewColumn(new TableSchema(1, columns, table.schema().mergeMode()), wanted);
        var initial = initialValue(wanted);
        if (!wanted.nullable() && initial.isEmpty()) {
            throw rejected(
                    "column '%s' is NOT NULL, but existing rows have no value of it; add it with a"
                            + " constant DEFAULT, as a field, to a table without merge_mode"
                            + " 'last_non_null'",
                    wanted.name());
        }
        var column =
                new Column(
                        nextColumnId++,
                        wanted.name(),
                        wanted.type(),
                        wanted.semantic(),
                        wanted.nullable(),
                        wanted.defaultValue(),
                        initial,
                        wanted.attributes());
        columns.add(place(column, add.after()), column);
    }

    /// Existing rows get the default. With `last_non_null` they stay null, because the default
    /// would take the place of values that were written before by other rows of the same key.
    private Optional<Column.InitialValue> initialValue(Column column) {
        boolean applies =
                column.semantic() == Semantic.FIELD
                        && table.schema().mergeMode() != MergeMode.LAST_NON_NULL;
        return column.defaultValue()
                .filter(_ -> applies)
                .filter(ColumnDefault.Constant.class::isInstance)
                .map(ColumnDefault.Constant.class::cast)
                .map(constant ->
                        new Column.InitialValue(table.schema().version() + 1, constant.value()));
    }

    /// Tags stay in the order in which they were made, because files are sorted by them.
    private int place(Column column, Optional<String> after) {
        if (after.isEmpty()) {
            return columns.size();
        }
        if (column.semantic() == Semantic.TAG) {
            throw rejected(
                    "column '%s' is in the primary key, so it comes last; leave out FIRST and"
                            + " AFTER",
                    column.name());
        }
        return after.get().equals(TableAlteration.FIRST)
                ? 0
                : columns.indexOf(existing(after.get())) + 1;
    }

    private static TerraneException.Rejected rejected(String format, Object... args) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, args);
    }
}
