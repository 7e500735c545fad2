package terrane.query.file;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.OrcConf;
import org.apache.orc.OrcFile;
import org.apache.orc.Reader;
import org.apache.orc.TypeDescription;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;

import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// Reads ORC with Apache's library, a thousand rows at a time. The library's messages stay out of
/// ours, because they have paths of this machine.
final class OrcRecordReader extends RecordReader {
    /// The library holds a stripe in the heap as it is stored. Writers make them of 64 to 256 MiB.
    private static final long STRIPE_BYTES_MAX = 512L << 20;

    private final Reader file;
    private final org.apache.orc.RecordReader rows;
    private final List<TypeDescription> types;
    private final VectorizedRowBatch batch;
    private final long sizeBytes;
    private final BitSet used = new BitSet();
    private int row;
    private long rowsRead;

    private OrcRecordReader(UserFile source, FileOptions options, Reader file, long sizeBytes)
            throws IOException {
        super(source, FileFormat.ORC, options);
        if (file.getSchema().getCategory() != TypeDescription.Category.STRUCT) {
            throw source.refusal("the file has values instead of rows with named columns");
        }
        long bytesMax = HeapLimit.of(STRIPE_BYTES_MAX, 4);
        if (file.getStripes().stream().anyMatch(stripe -> stripe.getLength() > bytesMax)) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "%s: a stripe needs more memory than there is; write the file with smaller"
                            + " ones: maxBytes=%d",
                    source.label(),
                    bytesMax);
        }
        this.file = file;
        this.sizeBytes = sizeBytes;
        this.types = file.getSchema().getChildren();
        this.batch = file.getSchema().createRowBatch();
        this.rows = file.rows();
        used.set(0, types.size());
    }

    /// @param path has only characters of ASCII, and no colon
    static RecordReader open(UserFile source, FileOptions options, Path path) throws IOException {
        long sizeBytes = Files.size(path);
        if (sizeBytes == 0) { // the library would take it for a file without rows
            throw damaged(source, new EOFException());
        }
        var configuration = new Configuration(false);
        // Of a file that names no calendar; only days before 1582 depend on it.
        OrcConf.PROLEPTIC_GREGORIAN_DEFAULT.setBoolean(configuration, true);
        var files = new RawLocalFileSystem();
        files.initialize(URI.create("file:///"), configuration);
        var readerOptions =
                OrcFile.readerOptions(configuration)
                        .filesystem(files)
                        .maxLength(sizeBytes)
                        .useUTCTimestamp(true)
                        .convertToProlepticGregorian(true);
        try {
            var file =
                    OrcFile.createReader(
                            new org.apache.hadoop.fs.Path(path.toUri()), readerOptions);
            try {
                return new OrcRecordReader(source, options, file, sizeBytes);
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            throw damaged(source, e);
        } catch (LinkageError e) { // the libraries for these two are left out
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED,
                    source.label()
                            + ": ORC with Brotli or encryption cannot be read; write it with zstd"
                            + " or zlib",
                    e);
        }
    }

    private static TerraneException damaged(UserFile source, Exception e) {
        return e instanceof TerraneException known
                ? known
                : new TerraneException.Rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        source.label()
                                + ": the file is damaged or cut off, and cannot be read as ORC",
                        e);
    }

    @Override
    public List<String> names() {
        return file.getSchema().getFieldNames();
    }

    @Override
    public Optional<ColumnType> type(int cell) {
        return Optional.of(OrcCells.type(types.get(cell)));
    }

    @Override
    void use(BitSet usedCells, BitSet typed, int width) {
        used.and(usedCells);
    }

    @Override
    public boolean next() {
        try {
            while (row >= batch.size) {
                if (!rows.nextBatch(batch)) {
                    return false;
                }
                row = 0;
            }
            record.clear(types.size());
            for (int cell = used.nextSetBit(0); cell >= 0; cell = used.nextSetBit(cell + 1)) {
                OrcCells.read(types.get(cell), batch.cols[cell], row, record, cell);
            }
        } catch (IOException | RuntimeException e) {
            throw damaged(source, e);
        }
        row++;
        rowsRead++;
        return true;
    }

    @Override
    public long bytesRead() {
        long rowCount = file.getNumberOfRows();
        return rowCount == 0 ? sizeBytes : (long) ((double) rowsRead / rowCount * sizeBytes);
    }

    @Override
    public String position() {
        return "row " + rowsRead;
    }

    @Override
    public void close() {
        try (file) {
            rows.close();
        } catch (IOException e) {
            throw source.unreadable(e);
        }
    }
}
