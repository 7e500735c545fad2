package terrane.core.catalog.logical;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.TableName;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A part of the changes of logical tables, small enough for a message.
///
/// @param isComplete whether this page and the following ones have all logical tables
/// @param dropped a name that was taken again is also among the changed ones
/// @param changed of [LogicalTableCodec], in order of their names
/// @param last the last name on this page, if another page follows
public record LogicalTablePage(
        boolean isComplete, List<TableName> dropped, byte[] changed, Optional<TableName> last) {
    /// About 10,000 tables, which a metasrv encodes in a few milliseconds.
    private static final int ENOUGH_BYTES = 256 << 10;

    /// Takes the first of the changed tables.
    public static LogicalTablePage of(
            boolean isComplete, List<TableName> dropped, Stream<LogicalEntry> changed) {
        var out = new ByteWriter();
        var last = LogicalTableCodec.write(out, changed.iterator(), ENOUGH_BYTES);
        return new LogicalTablePage(
                isComplete, dropped, out.toBytes(), last.map(LogicalEntry::name));
    }

    public boolean isEmpty() {
        return !isComplete && dropped.isEmpty() && changed.length == 1;
    }

    public void applyTo(LogicalTableMap tables) {
        if (isComplete) {
            tables.clear();
        }
        dropped.forEach(tables::remove);
        var in = new ByteReader(changed);
        LogicalTableCodec.read(in, tables::put);
        in.end("page of logical tables");
    }
}
