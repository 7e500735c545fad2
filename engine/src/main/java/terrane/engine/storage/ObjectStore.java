package terrane.engine.storage;

import terrane.core.Randomness;
import terrane.core.time.ParallelTasks;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Named objects that are created once and never changed. Names are relative, `/`-separated, of
/// letters, digits, `-`, `_`, `.` and `=`.
///
/// Every method throws [terrane.core.TerraneException.Unavailable] (code STORAGE_UNAVAILABLE) if
/// the store does not reply within its timeout.
public interface ObjectStore extends AutoCloseable {
    /// How many objects one caller deletes at a time.
    int DELETES_MAX = 16;

    /// Opens the store that a configuration names.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if a folder cannot be used; any other
    ///   store gets its first request later, with the first call
    static ObjectStore open(StorageConfig config) throws InterruptedException {
        return switch (config) {
            case StorageConfig.Folder folder ->
                    new LocalObjectStore(folder.root(), Randomness.system());
            case StorageConfig.S3 s3 -> S3ObjectStore.open(s3);
            case StorageConfig.Azblob azblob ->
                    new AzureBlobStore(azblob, AzureBlobStore.Sizes.DEFAULT);
        };
    }

    /// Opens a bucket or a container for the files of users, whose names may have any characters.
    ///
    /// @throws IllegalArgumentException for a folder, which the caller reads directly
    static ObjectStore openUserFiles(StorageConfig config) {
        return switch (config) {
            case StorageConfig.Folder _ -> throw new IllegalArgumentException("a folder");
            case StorageConfig.S3 s3 -> S3ObjectStore.open(s3, StoreUse.USER_FILES);
            case StorageConfig.Azblob azblob ->
                    new AzureBlobStore(azblob, AzureBlobStore.Sizes.DEFAULT, StoreUse.USER_FILES);
        };
    }

    enum CreateResult {
        /// This call created the object.
        CREATED,
        /// There was an object of that name before, and it is unchanged. It may come from an
        /// earlier attempt of the same caller whose reply was lost: read it to find out.
        REFUSED,
        /// The object may exist now, appear later, or never: create the same name again.
        UNKNOWN
    }

    /// Creates an object durably if there is none of that name. For small objects.
    CreateResult create(String name, byte[] content) throws InterruptedException;

    /// Uploads a file; it is durable when the method returns. The name must be one that no other
    /// caller ever uses: an upload overwrites, so that it can be repeated.
    void upload(String name, Path file) throws InterruptedException;

    /// Copies an object within the store, without moving its bytes through this machine. The new
    /// name must be one that no other caller uses for other content, so that the call can be
    /// repeated. Until a call has succeeded, the store may show an empty object under the new name.
    ///
    /// @return false if there is no such object
    boolean copy(String name, String copy) throws InterruptedException;

    /// @return the content, or empty if there is no such object
    Optional<byte[]> read(String name) throws InterruptedException;

    /// Reads a part of an object.
    ///
    /// @param length above 0
    /// @return as many bytes, or fewer if the object ends before; empty if there is no such object
    Optional<byte[]> read(String name, long position, int length) throws InterruptedException;

    /// Copies an object into a local file, which must not exist. The file appears only when it is
    /// complete.
    ///
    /// @return false if there is no such object
    boolean download(String name, Path file) throws InterruptedException;

    /// Lists all objects whose names start with `prefix`, in order of their names.
    List<ObjectInfo> list(String prefix) throws InterruptedException;

    /// As [#list], but only the names that sort after `name`, which need not exist. A store that
    /// can begin a listing there does not send the others.
    default List<ObjectInfo> listAfter(String prefix, String name) throws InterruptedException {
        return list(prefix).stream().filter(object -> object.name().compareTo(name) > 0).toList();
    }

    /// Deletes an object; no error if there is none.
    void delete(String name) throws InterruptedException;

    /// As [#delete], several at a time. After a failure any of them may be left.
    default void deleteAll(List<String> names) throws InterruptedException {
        ParallelTasks.forEach(names, DELETES_MAX, this::delete);
    }

    /// Frees the room that uploads take which a node began and did not end, because it ended
    /// itself. Leaves those of the last days. Any node may call this at any time.
    ///
    /// @return how many uploads were deleted
    default int deleteAbandonedUploads() throws InterruptedException {
        return 0;
    }

    @Override
    void close();

    record ObjectInfo(String name, long sizeBytes, Instant modified) {}
}
