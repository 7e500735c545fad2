package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// Reads the rows of one file, one after the other. It throws `TerraneException.Rejected` for all
/// that is wrong with the file.
public abstract class RecordReader implements AutoCloseable {
    /// Enough to see what kind of rows they are.
    private static final int BAD_RECORDS_SHOWN_MAX = 3;

    final UserFile source;
    final FileOptions options;
    final FileRecord record = new FileRecord();
    private final FileFormat format;
    private final List<String> firstBadRecords = new ArrayList<>();
    private long badRecords;

    RecordReader(UserFile source, FileFormat format, FileOptions options) {
        this.source = source;
        this.format = format;
        this.options = options;
    }

    public final FileFormat format() {
        return format;
    }

    /// Of the cells of each record, without blanks around them. A name may be empty or occur twice.
    /// An empty file has none.
    public abstract List<String> names();

    /// False if the file has no header; the names are `column_1` and so on then.
    public boolean hasNames() {
        return true;
    }

    /// The type of a cell, if the format has types and a column can have this one.
    public Optional<ColumnType> type(int cell) {
        return Optional.empty();
    }

    /// Moves to the next row.
    ///
    /// @return false at the end
    public abstract boolean next() throws InterruptedException;

    /// The current row, until [#next] is called.
    public final FileRecord record() {
        return record;
    }

    /// About how much of the stored file is behind this reader.
    public long bytesRead() {
        return source.bytesRead();
    }

    /// The rows that [FileOption#SKIP_BAD_RECORDS] has left out so far.
    public final long badRecords() {
        return badRecords;
    }

    @Override
    public abstract void close();

    /// Where the current row is, such as `line 3`.
    public abstract String position();

    /// Says which cells are used, before the first row; a reader may leave the others absent.
    ///
    /// @param typed those of them that go into a column of another type than text
    /// @param width the cells that a row must have if the file has no names
    void use(BitSet used, BitSet typed, int width) {}

    /// What the user should know about how the file was read.
    List<String> notices() {
        if (badRecords == 0) {
            return List.of();
        }
        return List.of(
                "%s: skipped %d bad %s: %s%s"
                        .formatted(
                                source.label(),
                                badRecords,
                                badRecords == 1 ? "row" : "rows",
                                String.join(" | ", firstBadRecords),
                                badRecords > firstBadRecords.size() ? " | …" : ""));
    }

    /// Refuses the file for its current row, or counts the row if the user wants bad ones skipped.
    ///
    /// @param column empty if the whole row is wrong
    final void refuseRecord(ErrorCode code, String column, String problem) {
        var where = position() + (column.isEmpty() ? "" : ", column " + column);
        if (!options.isOn(FileOption.SKIP_BAD_RECORDS)) {
            throw TerraneException.rejected(
                    code,
                    "%s, %s: %s; %s leaves such rows out",
                    source.label(),
                    where,
                    problem,
                    options.example(FileOption.SKIP_BAD_RECORDS, "true"));
        }
        if (badRecords++ < BAD_RECORDS_SHOWN_MAX) {
            firstBadRecords.add(where + ": " + problem);
        }
    }
}
