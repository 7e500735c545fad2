package terrane.cli.role;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageDeniedException;
import terrane.frontend.statement.CopyStorage;

import java.nio.file.Path;
import java.util.List;

/// The files of COPY in a bucket or a container, which is open only during a call.
///
/// @param url stands before every path, such as `s3://bucket/`
/// @param prefix stands in its place in the names of objects
/// @param denialAdvice says where the credentials come from
record CopyBucket(StorageConfig config, String url, String prefix, String denialAdvice)
        implements CopyStorage {
    private interface Request<T> {
        T send(ObjectStore store) throws InterruptedException;
    }

    @Override
    public void check(String path) {
        var _ = name(path);
    }

    /// A store may resolve points in a name, which would lead into another bucket.
    private String name(String path) {
        var name = path.substring(Math.min(url.length(), path.length()));
        if (!path.startsWith(url) || !name.matches("(?!(.*/)?\\.\\.?(/|$))[^\\p{Cc}\\\\]*")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "write the name of a file or a folder behind %s, without . and ..: path=%s",
                    url,
                    TerraneException.quoted(path));
        }
        return prefix + name;
    }

    /// Leaves out the empty objects by which consoles show folders.
    @Override
    public List<String> list(String folder) throws InterruptedException {
        var name = name(folder);
        return send(store -> store.list(name)).stream()
                .map(ObjectStore.ObjectInfo::name)
                .filter(found -> found.startsWith(name) && !found.endsWith("/"))
                .map(found -> folder + found.substring(name.length()))
                .toList();
    }

    @Override
    public boolean download(String path, Path file) throws InterruptedException {
        return send(store -> store.download(name(path), file));
    }

    @Override
    public void upload(String path, Path file) throws InterruptedException {
        var _ =
                send(store -> {
                    store.upload(name(path), file);
                    return true;
                });
    }

    /// The exceptions of the store's library stay out, because they may quote a request.
    @SuppressWarnings("UnusedException") // see above
    private <T> T send(Request<T> request) throws InterruptedException {
        try (var store = ObjectStore.openUserFiles(config)) {
            return request.send(store);
        } catch (TerraneException.Unavailable e) {
            throw StorageDeniedException.isCauseOf(e)
                    ? TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT, "%s; %s", e.text(), denialAdvice)
                    : TerraneException.unavailable(e.code(), "%s", e.text());
        }
    }
}
