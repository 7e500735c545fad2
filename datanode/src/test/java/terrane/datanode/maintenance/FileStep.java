package terrane.datanode.maintenance;

import java.nio.file.Path;

/// One change of a disk. [VolatileDisk] says what a power cut leaves of it.
sealed interface FileStep {
    record CreateFile(Path file) implements FileStep {}

    record Write(Path file, long position, byte[] bytes) implements FileStep {}

    record CreateFolder(Path folder) implements FileStep {}

    /// Of a file or a folder.
    ///
    /// @param by the methods of the engine that asked for it
    record Sync(Path path, String by) implements FileStep {}

    /// A second name for a file.
    record Link(Path name, Path file) implements FileStep {}

    record Move(Path from, Path to) implements FileStep {}

    record Delete(Path path) implements FileStep {}
}
