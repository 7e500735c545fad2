package terrane.query.load;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FieldScanner;
import terrane.query.file.FileRecord;
import terrane.query.load.RecordLayout.Style;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Reads a client's records up to the end of its data, or to psql's mark of the end.
final class ClientRecordReader {
    /// A row of the largest size in hexadecimal digits. A quote that does not end stops here.
    private static final int RECORD_BYTES_MAX = 9 << 20;

    /// @param bytes without quotes and escapes
    record Cell(byte[] bytes, boolean isNull) {}

    private final FieldScanner scanner;
    private final FileRecord record = new FileRecord();
    private final boolean hasEndMark;

    ClientRecordReader(InputStream in, RecordLayout layout) {
        this.scanner = new FieldScanner(in, "", layout.syntax(), RECORD_BYTES_MAX);
        this.hasEndMark = layout.style() != Style.MYSQL;
    }

    /// Where the last record begins, from 1.
    long line() {
        return scanner.recordLine();
    }

    /// The bytes in the fields of the last record.
    int sizeBytes() {
        return record.sizeBytes();
    }

    /// See [FieldScanner#skipPadding].
    void skipPadding() {
        scanner.skipPadding();
    }

    /// @param isBeforeRows whether the record is a title or a header
    /// @return empty at the end
    Optional<List<Cell>> next(boolean isBeforeRows) throws IOException {
        if (hasEndMark && scanner.acceptEndMark()) {
            checkEnd();
            return Optional.empty();
        }
        if (!(isBeforeRows ? scanner.nextHeader(record) : scanner.next(record))) {
            return Optional.empty();
        }
        var cells = new ArrayList<Cell>(record.size());
        for (int cell = 0; cell < record.size(); cell++) {
            cells.add(
                    new Cell(
                            Arrays.copyOfRange(
                                    record.bytes(), record.start(cell), record.end(cell)),
                            record.kind(cell) == FileRecord.Kind.NULL));
        }
        return Optional.of(cells);
    }

    private void checkEnd() throws IOException {
        while (scanner.next(record)) {
            if (record.size() > 1 || record.sizeBytes() > 0) {
                throw refusal("rows follow the end mark \\.; remove it, or put it in quotes");
            }
        }
    }

    TerraneException refusal(String problem) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, "line %d: %s", line(), problem);
    }
}
