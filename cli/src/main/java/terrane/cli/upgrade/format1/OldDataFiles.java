package terrane.cli.upgrade.format1;

import org.duckdb.DuckDBDriver;
import org.jspecify.annotations.Nullable;

import terrane.core.Quoting;
import terrane.core.rows.ColumnBuilder;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/// Reads data files of format 1 with DuckDB, which wrote them.
final class OldDataFiles implements AutoCloseable {
    /// A batch ends when its values take this much, so that wide rows fit into the heap.
    private static final long BATCH_BYTES_MAX = 16L << 20;

    private final Connection connection;

    interface BatchSink {
        void accept(RowBatch batch) throws InterruptedException, IOException;
    }

    OldDataFiles() {
        var properties = new Properties();
        properties.setProperty("threads", "2");
        properties.setProperty("autoinstall_known_extensions", "false");
        properties.setProperty("autoload_known_extensions", "false");
        properties.setProperty(DuckDBDriver.JDBC_STREAM_RESULTS, "true");
        try {
            connection = DriverManager.getConnection("jdbc:duckdb:", properties);
        } catch (SQLException e) {
            throw new IllegalStateException("DuckDB cannot be started", e);
        }
    }

    /// Passes the rows on in the order of the file.
    ///
    /// @param schema as of the flush or later
    /// @return their number
    long read(Path file, TableSchema schema, BatchSink sink)
            throws SQLException, InterruptedException, IOException {
        // DuckDB takes some characters of a path for a pattern.
        var pattern = file.toAbsolutePath().toString().replaceAll("[*?\\[]", "[$0]");
        var source =
                " FROM read_parquet(%s, hive_partitioning = false)"
                        .formatted(Quoting.text(pattern));
        var columns = storedColumns(source, schema);
        var sql =
                columns.stream()
                        .map(OldDataFiles::physical)
                        .collect(Collectors.joining(", ", "SELECT ", source));
        long rowCount = 0;
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            for (boolean hasRow = rows.next(); hasRow; ) {
                var batch = new RowBatchBuilder(schema.version());
                var builders =
                        columns.stream().map(each -> batch.column(each.id(), each.type())).toList();
                for (long bytes = 0;
                        hasRow && !batch.full() && bytes < BATCH_BYTES_MAX;
                        hasRow = rows.next()) {
                    batch.addRow();
                    bytes += copyRow(rows, builders);
                }
                rowCount += batch.rowCount();
                sink.accept(batch.build());
            }
        }
        return rowCount;
    }

    /// A file lacks the columns that were added after it was written.
    private List<Column> storedColumns(String source, TableSchema schema) throws SQLException {
        var names = new HashSet<String>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT *" + source + " LIMIT 0")) {
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                names.add(rows.getMetaData().getColumnName(i));
            }
        }
        return schema.columns().stream()
                .filter(column ->
                        names.contains("c" + column.id()) || column.equals(schema.timeIndex()))
                .toList();
    }

    /// The expression for the values of a column as a batch holds them.
    private static String physical(Column column) {
        var expression =
                switch (column.type().kind()) {
                    case STRING -> "encode(#)";
                    case BINARY -> "#";
                    case FLOAT32, FLOAT64 -> "#::DOUBLE";
                    case UINT64 ->
                            "CASE WHEN #::HUGEINT > 9223372036854775807 THEN #::HUGEINT -"
                                    + " 18446744073709551616 ELSE #::HUGEINT END::BIGINT";
                    case DATE -> "(# - DATE '1970-01-01')::BIGINT";
                    case TIMESTAMP_SECOND -> "epoch_us(#::TIMESTAMP) // 1000000";
                    case TIMESTAMP_MILLISECOND -> "epoch_us(#::TIMESTAMP) // 1000";
                    case TIMESTAMP_MICROSECOND -> "epoch_us(#)";
                    case TIMESTAMP_NANOSECOND -> "epoch_ns(#)";
                    default -> "#::BIGINT";
                };
        return expression.replace("#", "c" + column.id());
    }

    /// @return about how many bytes the row takes
    private static long copyRow(ResultSet row, List<ColumnBuilder> columns) throws SQLException {
        long bytes = 8L * columns.size();
        for (int i = 0; i < columns.size(); i++) {
            var column = columns.get(i);
            switch (column.type().physical()) {
                case LONG -> column.put(row.getLong(i + 1));
                case DOUBLE -> column.put(row.getDouble(i + 1));
                case BYTES -> bytes += copyBytes(row.getBytes(i + 1), column);
            }
            if (row.wasNull()) {
                column.putNull();
            }
        }
        return bytes;
    }

    private static int copyBytes(byte @Nullable [] value, ColumnBuilder column) {
        if (value == null) {
            return 0;
        }
        column.put(value, 0, value.length);
        return value.length;
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new IllegalStateException("DuckDB cannot be stopped", e);
        }
    }
}
