package terrane.query.propose;

import terrane.query.file.FileOptions;
import terrane.query.file.RecordReader;

import java.util.List;
import java.util.Map;

/// A file for which a table is proposed.
public interface ProfiledFile {
    /// Reads the rows of a file.
    interface Reading {
        void read(RecordReader reader) throws InterruptedException;
    }

    /// As the user knows it.
    String name();

    FileOptions options();

    /// Of `--columns`; empty without.
    List<String> columns();

    /// What Hive's folders above the file give to columns.
    Map<String, String> folderValues();

    /// Opens the file for `reading`, and closes it afterwards.
    void open(Reading reading) throws InterruptedException;
}
