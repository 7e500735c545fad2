package terrane.cli.role;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.engine.storage.StorageConfig;
import terrane.frontend.statement.CopyStorage;
import terrane.query.sql.parse.CopyConnection;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The files of COPY: `shared://name` lies under `copy/` on shared storage, a URL in the bucket
/// that it names, and any other path in `frontend.copy.folder`.
public record ConfiguredCopyStorage(Settings settings) implements CopyStorage {
    private static final String SHARED = "shared://";
    private static final String SHARED_FOLDER = "copy/";

    /// No part begins with a point, so none leads out of its folder.
    private static final Pattern NAME =
            Pattern.compile("(?![./])(?!.*/[./])(?!.*:/)[^\\p{Cc}\\p{Zl}\\p{Zp}\\\\]{0,500}");

    /// A wrong list of endpoints stops the frontend at its start.
    public ConfiguredCopyStorage {
        var _ = settings.urls(SettingKey.FRONTEND_COPY_ENDPOINTS);
    }

    @Override
    public CopyStorage of(String path, CopyConnection connection) {
        var scheme = CopyConnection.scheme(path);
        if (scheme.isEmpty()) {
            return this;
        }
        return new ConnectedBuckets(settings.urls(SettingKey.FRONTEND_COPY_ENDPOINTS))
                .find(scheme.get(), path, connection);
    }

    @Override
    public void check(String path) {
        var _ = name(path);
    }

    /// The name of the file in its folder.
    private String name(String path) {
        var prefix = path.startsWith(SHARED) ? SHARED : local() + "/";
        var name = path.startsWith(prefix) ? path.substring(prefix.length()) : path;
        if (path.isEmpty() || !NAME.matcher(name).matches()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "COPY cannot use this path; write the name of a file in frontend.copy.folder,"
                        + " or shared://name for one on shared storage; 'terrane import' reads the"
                        + " files of your machine: path=%s",
                    TerraneException.quoted(path));
        }
        return name;
    }

    private Path local() {
        if (settings.text(SettingKey.FRONTEND_COPY_FOLDER).isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "COPY may use no local files; set frontend.copy.folder, or write"
                            + " shared://name");
        }
        return settings.folder(SettingKey.FRONTEND_COPY_FOLDER).toAbsolutePath().normalize();
    }

    /// Empty if the path lies in [#bucket].
    private Optional<CopyFolder> folder(String path) {
        if (!path.startsWith(SHARED)) {
            return Optional.of(new CopyFolder(local(), "frontend.copy.folder"));
        }
        return SharedResources.storage(settings) instanceof StorageConfig.Folder(Path root)
                ? Optional.of(
                        new CopyFolder(
                                root.toAbsolutePath().resolve(SHARED_FOLDER),
                                "copy/ on shared storage"))
                : Optional.empty();
    }

    private CopyBucket bucket() {
        return new CopyBucket(
                SharedResources.storage(settings),
                SHARED,
                SHARED_FOLDER,
                "they are in the frontend's settings storage.*");
    }

    @Override
    public Optional<Path> localFile(String path) {
        return folder(path).map(folder -> existing(folder, path));
    }

    private Path existing(CopyFolder folder, String path) {
        var file = folder.file(name(path));
        if (!Files.isRegularFile(file)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s: path=%s",
                    Files.isDirectory(file)
                            ? "this is a folder; end its name with /"
                            : ("there is no such file in %s; 'terrane import' reads the files"
                                            + " of your machine")
                                    .formatted(folder.label()),
                    path);
        }
        return file;
    }

    @Override
    public List<String> list(String path) throws InterruptedException {
        var folder = folder(path);
        return folder.isEmpty()
                ? bucket().list(path)
                : folder.get().list(name(path)).stream().map(name -> path + name).toList();
    }

    @Override
    public boolean download(String path, Path file) throws InterruptedException {
        Invariant.check(folder(path).isEmpty(), "a local file is read where it is: %s", path);
        return bucket().download(path, file);
    }

    @Override
    public void upload(String path, Path file) throws InterruptedException {
        var folder = folder(path);
        if (folder.isPresent()) {
            folder.get().write(name(path), file);
        } else {
            bucket().upload(path, file);
        }
    }
}
