package terrane.cli.upgrade.format1;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.RegionVerifier;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.storage.ObjectStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Writes rows of one region into data files of the current format, by the code of a flush. It
/// reads each file back from shared storage, and checks the number of rows.
///
/// The batches get the versions 0, 1, 2 and so on: only their order counts, and one file of format
/// 1 may need several. The files have epoch 0 in their names, which no file of format 1 has.
final class RegionFileWriter {
    /// Sorting needs several times the memory of the rows.
    private static final long MEMTABLE_BYTES_MAX = 32L << 20;

    private static final long MEMTABLE_ROWS_MAX = 2_000_000;

    private final Tools tools;
    private final RegionPaths paths;
    private final TableSchema schema;
    private final List<Manifest.DataFile> files;
    private WalOffset nextVersion;
    private Memtable memtable;
    private KeyCounter keys;

    /// @param folder for files until they are uploaded
    record Tools(
            ObjectStore store, ParquetFlushWriter writer, Path folder, Randomness randomness) {}

    /// @param earlier files of the current format, whose rows are older than all that follow
    RegionFileWriter(
            Tools tools, RegionId region, TableSchema schema, List<Manifest.DataFile> earlier) {
        this.tools = tools;
        this.paths = new RegionPaths(region);
        this.schema = schema;
        this.files = new ArrayList<>(earlier);
        this.nextVersion =
                earlier.stream()
                        .map(file -> file.lastOffset().next())
                        .reduce(WalOffset.ZERO, WalOffset::max);
        this.memtable = new Memtable(schema);
        this.keys = new KeyCounter(schema, tools.randomness().nextLong());
    }

    /// Whether a conversion has written this file.
    static boolean isConverted(RegionPaths paths, String object) {
        return object.startsWith(paths.dataFolder() + Epoch.NONE + "-");
    }

    /// @param given newer than all rows before
    void append(RowBatch given) throws InterruptedException, IOException {
        if (given.rowCount() == 0) {
            return;
        }
        var columns =
                given.columns().stream()
                        .flatMap(values ->
                                schema
                                        .column(values.columnId())
                                        .map(column -> fit(column, values))
                                        .stream())
                        .toList();
        var batch = new RowBatch(schema.version(), given.rowCount(), columns);
        keys.add(batch);
        memtable.append(nextVersion, PackedBatch.read(RowBatchCodec.encode(batch, schema)));
        nextVersion = nextVersion.next();
        if (memtable.sizeBytes() >= MEMTABLE_BYTES_MAX
                || memtable.rowCount() >= MEMTABLE_ROWS_MAX) {
            flush();
        }
    }

    /// In a key of format 1, -0.0 equals 0.0 and every NaN equals every other. Now bits are
    /// compared.
    private ColumnValues fit(Column column, ColumnValues values) {
        if (values.type() != column.type()) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_RECORD,
                    "rows have another type than their column: region=%s column=%s type=%s",
                    paths.region(),
                    column.name(),
                    values.type().label());
        }
        if (values instanceof ColumnValues.Doubles doubles
                && column.semantic() == Column.Semantic.TAG
                && schema.mergeMode() != MergeMode.APPEND) {
            double[] canonical =
                    Arrays.stream(doubles.values())
                            .map(value -> Double.isNaN(value) ? Double.NaN : value + 0.0)
                            .toArray();
            return new ColumnValues.Doubles(
                    column.id(), column.type(), values.validity(), canonical);
        }
        return values;
    }

    /// Writes what was appended since the last call.
    void flush() throws InterruptedException, IOException {
        if (memtable.rowCount() == 0) {
            return;
        }
        long rowCount = 0;
        for (var flushed :
                tools.writer()
                        .write(
                                memtable.snapshot(),
                                schema,
                                List.of(),
                                tools.folder().resolve("new.parquet"))) {
            var file =
                    flushed.named(RegionPaths.newFile(Epoch.NONE, tools.randomness().nextLong()));
            tools.store().upload(paths.object(file), flushed.path());
            Files.deleteIfExists(flushed.path());
            var damage =
                    RegionVerifier.findDamage(
                            tools.store(), paths.object(file), file, schema, _ -> {});
            if (!damage.isEmpty()) {
                throw mismatch("a new file cannot be read back: " + damage);
            }
            files.add(file);
            rowCount += file.rowCount();
        }
        if (rowCount != keys.count()) {
            throw mismatch(
                    "new files have %d rows in place of %d".formatted(rowCount, keys.count()));
        }
        memtable = new Memtable(schema);
        keys = new KeyCounter(schema, tools.randomness().nextLong());
    }

    private TerraneException mismatch(String what) {
        return TerraneException.corrupt(
                ErrorCode.CORRUPT_FILE,
                "%s; the region still has format 1, run 'terrane upgrade' again: region=%s",
                what,
                paths.region());
    }

    List<Manifest.DataFile> files() {
        return List.copyOf(files);
    }

    /// Above the versions of all rows.
    WalOffset nextVersion() {
        return nextVersion;
    }
}
