package terrane.cli.upgrade.format1;

import terrane.core.TableId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.TreeMap;

/// Reads tables, their schemas and their partition rules in format 1.
final class OldTables {
    private static final int EXPRESSION_DEPTH_MAX = 1_000;

    /// By their tags, from 1.
    private static final List<ColumnType> TYPES =
            List.of(
                    ColumnType.STRING,
                    ColumnType.BINARY,
                    ColumnType.BOOLEAN,
                    ColumnType.INT8,
                    ColumnType.INT16,
                    ColumnType.INT32,
                    ColumnType.INT64,
                    ColumnType.UINT8,
                    ColumnType.UINT16,
                    ColumnType.UINT32,
                    ColumnType.UINT64,
                    ColumnType.FLOAT32,
                    ColumnType.FLOAT64,
                    ColumnType.DATE,
                    ColumnType.TIMESTAMP_SECOND,
                    ColumnType.TIMESTAMP_MILLISECOND,
                    ColumnType.TIMESTAMP_MICROSECOND,
                    ColumnType.TIMESTAMP_NANOSECOND);

    private static final List<MergeMode> MODES =
            List.of(MergeMode.LAST_ROW, MergeMode.LAST_NON_NULL, MergeMode.APPEND);
    private static final List<Column.Semantic> SEMANTICS =
            List.of(Column.Semantic.TAG, Column.Semantic.FIELD, Column.Semantic.TIMESTAMP);
    private static final List<PartitionExpr.Operator> OPERATORS =
            List.of(
                    PartitionExpr.Operator.EQ,
                    PartitionExpr.Operator.NOT_EQ,
                    PartitionExpr.Operator.LT,
                    PartitionExpr.Operator.LT_EQ,
                    PartitionExpr.Operator.GT,
                    PartitionExpr.Operator.GT_EQ);

    private OldTables() {}

    static Table table(ByteReader in) {
        return definition(CoreTypeCodec.table(in), in);
    }

    /// Reads what follows the id of a table.
    static Table definition(TableId id, ByteReader in) {
        var name = new TableName(in.string(), in.string(), in.string());
        var schema = schema(in);
        var rule =
                new PartitionRule(
                        in.list(ByteReader::string),
                        in.list(each -> expression(each, EXPRESSION_DEPTH_MAX)));
        var options = new TreeMap<String, String>();
        for (int left = in.count(2); left > 0; left--) {
            options.put(in.string(), in.string());
        }
        return new Table(id, name, schema, rule, options);
    }

    static TableSchema schema(ByteReader in) {
        in.version(1, "table schema");
        int version = in.varint32();
        var mode = tagged(in, MODES, "merge mode");
        var columns = in.list(OldTables::column);
        if (columns.stream().filter(each -> each.semantic() == Column.Semantic.TIMESTAMP).count()
                != 1) {
            throw in.corrupt("schema without one time index");
        }
        return new TableSchema(version, columns, mode);
    }

    private static Column column(ByteReader in) {
        return new Column(
                in.varint32(), in.string(), type(in), tagged(in, SEMANTICS, "semantic"), in.bool());
    }

    static ColumnType type(ByteReader in) {
        return tagged(in, TYPES, "column type");
    }

    private static PartitionExpr expression(ByteReader in, int depth) {
        if (depth == 0) {
            throw in.corrupt("partition expression is too deep");
        }
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new PartitionExpr.And(expression(in, depth - 1), expression(in, depth - 1));
            case 2 -> new PartitionExpr.Or(expression(in, depth - 1), expression(in, depth - 1));
            case 3 ->
                    new PartitionExpr.Comparison(
                            in.string(), tagged(in, OPERATORS, "operator"), literal(in));
            default -> throw in.corrupt("unknown partition expression " + tag);
        };
    }

    private static Literal literal(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new Literal.Text(in.string());
            case 2 -> new Literal.Whole(in.signed());
            case 3 -> new Literal.Real(Double.longBitsToDouble(in.i64()));
            default -> throw in.corrupt("unknown literal " + tag);
        };
    }

    /// Reads a byte that chooses one of the values; 1 is the first.
    static <T> T tagged(ByteReader in, List<T> values, String what) {
        int tag = in.u8();
        if (tag < 1 || tag > values.size()) {
            throw in.corrupt("unknown %s %d".formatted(what, tag));
        }
        return values.get(tag - 1);
    }
}
