package terrane.core.table;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.util.Optional;

/// One change that ALTER TABLE makes to the columns or options of a table.
public sealed interface TableAlteration {
    /// The place of a column before all others, instead of behind one of them.
    String FIRST = "";

    /// @param column whose id and initial value are still to be chosen
    /// @param after the column that it is to follow, or [#FIRST]; empty for the end
    /// @param ifNotExists accepts a column that exists with the same type and semantic
    record AddColumn(Column column, Optional<String> after, boolean ifNotExists)
            implements TableAlteration {}

    /// @param ifExists accepts that there is no such column
    record DropColumn(String column, boolean ifExists) implements TableAlteration {}

    /// @param isRepeated accepts that the column has its new name already
    record RenameColumn(String column, String to, boolean isRepeated) implements TableAlteration {}

    record ModifyType(String column, ColumnType type) implements TableAlteration {}

    /// @param value empty for none
    record SetDefault(String column, Optional<ColumnDefault> value) implements TableAlteration {}

    /// @param attribute a name of [Column#attributes]
    /// @param value empty to remove it
    record SetAttribute(String column, String attribute, Optional<String> value)
            implements TableAlteration {}

    /// @param value empty to remove it
    record SetOption(String option, Optional<String> value) implements TableAlteration {}

    /// The same change, made once more because it may have been made already.
    default TableAlteration repeated() {
        return switch (this) {
            case AddColumn(var column, var after, _) -> new AddColumn(column, after, true);
            case DropColumn(var column, _) -> new DropColumn(column, true);
            case RenameColumn(var column, var to, _) -> new RenameColumn(column, to, true);
            case ModifyType _, SetDefault _, SetAttribute _, SetOption _ -> this;
        };
    }

    static void encode(ByteWriter out, TableAlteration alteration) {
        switch (alteration) {
            case AddColumn(var column, var after, boolean ifNotExists) -> {
                TableSchema.encodeColumn(out.u8(1), column);
                out.optional(after, ByteWriter::string).bool(ifNotExists);
            }
            case DropColumn(var column, boolean ifExists) ->
                    out.u8(2).string(column).bool(ifExists);
            case ModifyType(var column, var type) -> type.encode(out.u8(3).string(column));
            case SetDefault(var column, var value) ->
                    out.u8(4).string(column).optional(value, ColumnDefault::encode);
            case SetAttribute(var column, var attribute, var value) ->
                    out.u8(5).string(column).string(attribute).optional(value, ByteWriter::string);
            case SetOption(var option, var value) ->
                    out.u8(6).string(option).optional(value, ByteWriter::string);
            case RenameColumn(var column, var to, boolean isRepeated) ->
                    out.u8(7).string(column).string(to).bool(isRepeated);
        }
    }

    static TableAlteration decode(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 ->
                    new AddColumn(
                            TableSchema.decodeColumn(in),
                            in.optional(ByteReader::string),
                            in.bool());
            case 2 -> new DropColumn(in.string(), in.bool());
            case 3 -> new ModifyType(in.string(), ColumnType.decode(in));
            case 4 -> new SetDefault(in.string(), in.optional(ColumnDefault::decode));
            case 5 -> new SetAttribute(in.string(), in.string(), in.optional(ByteReader::string));
            case 6 -> new SetOption(in.string(), in.optional(ByteReader::string));
            case 7 -> new RenameColumn(in.string(), in.string(), in.bool());
            default -> throw in.corrupt("unknown alteration " + tag);
        };
    }
}
