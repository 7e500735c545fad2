package terrane.cli.importing.table;

import terrane.cli.importing.run.ImportRun;

import java.util.List;

/// Sums up the progress of all files of an import. Thread-safe.
public final class LoadProgress {
    private final ImportRun run;
    private final long totalBytes;
    private long doneBytes;
    private long rows;

    public LoadProgress(ImportRun run, List<RowFile> files) {
        this.run = run;
        this.totalBytes = files.stream().mapToLong(RowFile::sizeBytes).sum();
    }

    /// @param readBytes of the current file
    synchronized void add(long readBytes, long newRows) {
        rows += newRows;
        run.progress(doneBytes + readBytes, totalBytes, rows);
    }

    synchronized void finish(RowFile file) {
        doneBytes += file.sizeBytes();
    }
}
