package terrane.metasrv.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TableId;
import terrane.core.TerraneException.Rejected;
import terrane.core.partition.PartitionRule;
import terrane.core.table.AppendSwitch;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnDefault;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableAlteration.AddColumn;
import terrane.core.table.TableAlteration.DropColumn;
import terrane.core.table.TableAlteration.ModifyType;
import terrane.core.table.TableAlteration.RenameColumn;
import terrane.core.table.TableAlteration.SetDefault;
import terrane.core.table.TableAlteration.SetOption;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

class SchemaAltererTest {
    private static final ColumnDefault FIVE = new ColumnDefault.Constant(new Literal.Whole(5));

    private static Table table(MergeMode mode) {
        var time = ColumnType.TIMESTAMP_MILLISECOND;
        var columns =
                List.of(
                        new Column(1, "host", ColumnType.STRING, Semantic.TAG, true),
                        new Column(2, "ts", time, Semantic.TIMESTAMP, false),
                        new Column(3, "load", ColumnType.INT32, Semantic.FIELD, true));
        return new Table(
                new TableId(1024),
                TableName.of("cpu"),
                new TableSchema(4, columns, mode),
                PartitionRule.SINGLE,
                new TreeMap<>());
    }

    private static TableSchema alter(TableAlteration... alterations) {
        return SchemaAlterer.alter(table(MergeMode.LAST_ROW), List.of(alterations)).orElseThrow();
    }

    private static void assertRejected(String message, TableAlteration... alterations) {
        assertThatThrownBy(() -> alter(alterations))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining(message);
    }

    private static AddColumn add(String name, boolean nullable, Optional<ColumnDefault> value) {
        var column =
                new Column(
                        0,
                        name,
                        ColumnType.INT32,
                        Semantic.FIELD,
                        nullable,
                        value,
                        Optional.empty(),
                        new TreeMap<>());
        return new AddColumn(column, Optional.empty(), false);
    }

    private static AddColumn add(String name) {
        return add(name, true, Optional.empty());
    }

    @Test
    void addedColumnStandsWhereItIsWanted() {
        var first = new AddColumn(add("a").column(), Optional.of(TableAlteration.FIRST), false);
        var after = new AddColumn(add("b").column(), Optional.of("host"), false);
        var schema = alter(first, after, add("c"));

        assertThat(schema.version()).isEqualTo(5);
        assertThat(schema.columns().stream().map(Column::name))
                .containsExactly("a", "host", "b", "ts", "load", "c");
        assertThat(schema.columns().stream().map(Column::id)).containsExactly(4, 1, 5, 2, 3, 6);
    }

    @Test
    void columnAddedAfterADropHasANewId() {
        var schema = alter(new DropColumn("load", false), add("load"));
        assertThat(schema.column("load").orElseThrow().id()).isEqualTo(4);
        assertThat(schema.nextColumnId()).isEqualTo(5);
    }

    @Test
    void existingRowsHaveTheDefaultOfANotNullColumn() {
        var column = alter(add("n", false, Optional.of(FIVE))).column("n").orElseThrow();
        assertThat(column.initialValue())
                .contains(new Column.InitialValue(5, new Literal.Whole(5)));
        assertRejected("existing rows have no value", add("n", false, Optional.empty()));
        var merged = table(MergeMode.LAST_NON_NULL);
        var added = SchemaAlterer.alter(merged, List.of(add("n", true, Optional.of(FIVE))));
        assertThat(added.orElseThrow().column("n").orElseThrow().initialValue()).isEmpty();
    }

    @Test
    void renamedColumnKeepsItsIdAndPlace() {
        var rename = new RenameColumn("host", "Host", false);
        var schema = alter(rename);
        assertThat(schema.columns().stream().map(each -> each.id() + each.name()))
                .containsExactly("1Host", "2ts", "3load");
        var renamed = new Table(TableId.FIRST, TableName.of("cpu"), schema, PartitionRule.SINGLE);
        assertThat(SchemaAlterer.alter(renamed, List.of(rename.repeated()))).isEmpty();
        assertRejected("has no column 'x'", new RenameColumn("x", "load", false));
        assertRejected("'ts' exists", new RenameColumn("load", "ts", true));
        assertRejected("in case alone", new RenameColumn("load", "TS", false));
    }

    @Test
    void typeBecomesOnlyWider() {
        var schema = alter(new ModifyType("load", ColumnType.INT64));
        assertThat(schema.column("load").orElseThrow().type()).isEqualTo(ColumnType.INT64);
        for (var type : List.of(ColumnType.INT16, ColumnType.UINT64, ColumnType.FLOAT64)) {
            assertRejected("only a wider type", new ModifyType("load", type));
        }
        assertRejected("in the primary key", new ModifyType("host", ColumnType.BINARY));
    }

    @Test
    void keyAndTimeAreNotDropped() {
        assertRejected("in the primary key", new DropColumn("host", false));
        assertRejected("the time index", new DropColumn("ts", false));
        assertRejected("has no column 'x'", new DropColumn("x", false));
    }

    @Test
    void columnThatDiffersInCaseAloneIsNotAdded() {
        assertRejected("in case alone", add("Load"));
        assertRejected("in case alone", add("idle"), add("IDLE"));
        assertRejected("column exists", add("load"));
    }

    @Test
    void onlyTheLatestPreparationChangesTheMode() {
        var preparing = new SetOption(AppendSwitch.PREPARING, Optional.of("a"));
        var prepared = new SetOption(AppendSwitch.PREPARED, Optional.of("a"));
        var append = new SetOption("append_mode", Optional.of("true"));

        var schema = alter(preparing, prepared, append, prepared, append);

        assertThat(schema.mergeMode()).isEqualTo(MergeMode.APPEND);
        assertThat(schema.options()).containsOnlyKeys("append_mode");
        assertRejected("cannot change", preparing, append);
        assertRejected(
                "meanwhile",
                preparing,
                new SetOption(AppendSwitch.PREPARING, Optional.of("b")),
                prepared);
        assertRejected(
                "meanwhile",
                preparing,
                new SetOption("append_mode", Optional.of("false")),
                prepared);
    }

    @Test
    void defaultsAndOptionsChange() {
        var schema =
                alter(
                        new SetDefault("load", Optional.of(FIVE)),
                        new SetOption("ttl", Optional.of("1d")));
        assertThat(schema.column("load").orElseThrow().defaultValue()).contains(FIVE);
        assertThat(schema.options()).containsEntry("ttl", "1d");
        assertRejected("cannot change", new SetOption("append_mode", Optional.of("true")));
        assertThat(
                        SchemaAlterer.alter(
                                table(MergeMode.LAST_ROW),
                                List.of(new SetOption("ttl", Optional.empty()))))
                .as("nothing to do")
                .isEmpty();
    }
}
