package terrane.cli.importing.run;

import java.util.List;

/// Something that `terrane import` reads.
public interface ImportSource {
    /// Names the source, for example by its kind and absolute paths. Commands with the same
    /// identity, cluster and database share their state. It is stored, so it has no password.
    String identity();

    /// Writes what [ImportRun#saved] does not name as written. In a dry run it reads and checks
    /// everything, and tells [ImportRun#plan] what it would create.
    ///
    /// @return what the source has, and what Terrane has of it; of a dry run only the first counts
    List<CountComparison> run(ImportRun run) throws InterruptedException;
}
