package terrane.frontend.statement;

import terrane.query.sql.parse.CopyConnection;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The files that COPY may read and write, by the paths that clients give.
public interface CopyStorage {
    /// @throws terrane.core.TerraneException.Rejected if COPY may not use the path
    void check(String path);

    /// The storage that has a path: this one, or the bucket that a URL names.
    ///
    /// @throws terrane.core.TerraneException.Rejected if COPY may not connect to it
    default CopyStorage of(String path, CopyConnection connection) {
        return this;
    }

    /// The paths of the files in a folder.
    List<String> list(String folder) throws InterruptedException;

    /// Where a path lies on this machine, so that it needs no download; empty if it is elsewhere.
    ///
    /// @throws terrane.core.TerraneException.Rejected if there is no file at the path
    default Optional<Path> localFile(String path) {
        return Optional.empty();
    }

    /// @param file must not exist
    /// @return false if there is nothing at the path
    boolean download(String path, Path file) throws InterruptedException;

    /// Replaces what is at the path.
    void upload(String path, Path file) throws InterruptedException;
}
