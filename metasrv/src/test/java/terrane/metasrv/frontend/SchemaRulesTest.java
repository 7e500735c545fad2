package terrane.metasrv.frontend;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException.Rejected;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.wire.message.FrontendRequest.CreateTable;

import java.util.ArrayList;
import java.util.TreeMap;

/// Shows that no table gets two columns whose names differ only in case: its files could not hold
/// them.
class SchemaRulesTest {
    private static final TableName CPU = TableName.of("cpu");

    private static TableSchema schema(String... fields) {
        var columns = new ArrayList<Column>();
        columns.add(
                new Column(1, "ts", ColumnType.TIMESTAMP_MILLISECOND, Semantic.TIMESTAMP, false));
        for (var field : fields) {
            int id = columns.size() + 1;
            columns.add(new Column(id, field, ColumnType.FLOAT64, Semantic.FIELD, true));
        }
        return new TableSchema(1, columns, MergeMode.LAST_ROW);
    }

    private static void create(TableSchema schema) {
        SchemaRules.check(
                new CreateTable(CPU, schema, PartitionRule.SINGLE, new TreeMap<>(), false));
    }

    @Test
    void tableWhoseColumnsDifferInCaseAloneIsNotMade() {
        create(schema("load", "idle"));
        assertThatThrownBy(() -> create(schema("load", "Load")))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("in case alone");
    }
}
