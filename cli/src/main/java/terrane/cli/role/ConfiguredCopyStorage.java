package terrane.cli.role;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;
import terrane.frontend.statement.CopyStorage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The files of COPY: `shared://name` lies under `copy/` on shared storage, any other path in
/// `frontend.copy.folder`. A frontend opens the storage only for a COPY.
record ConfiguredCopyStorage(Settings settings) implements CopyStorage {
    private static final String SHARED = "shared://";

    /// No part begins with a point, so none leads out of its folder.
    private static final Pattern NAME =
            Pattern.compile("(?![./])(?!.*/[./])(?!.*:/)[^\\p{Cc}\\p{Zl}\\p{Zp}\\\\]{0,500}");

    /// Every kind of shared storage takes these.
    private static final Pattern SHARED_NAME = Pattern.compile("[\\w./=-]*");

    @Override
    public void check(String path) {
        var _ = name(path);
    }

    /// The name of the object in its store.
    private String name(String path) {
        boolean isShared = path.startsWith(SHARED);
        var prefix = isShared ? SHARED : folder() + "/";
        var name = path.startsWith(prefix) ? path.substring(prefix.length()) : path;
        if (path.isEmpty() || !NAME.matcher(name).matches()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "COPY cannot use this path; write the name of a file in frontend.copy.folder,"
                        + " or shared://name for one on shared storage; 'terrane import' reads the"
                        + " files of your machine: path=%s",
                    TerraneException.quoted(path));
        }
        if (isShared && !SHARED_NAME.matcher(name).matches()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a name on shared storage has only letters of ASCII, digits and _./=-; rename"
                            + " the file, or put it into frontend.copy.folder: path=%s",
                    TerraneException.quoted(path));
        }
        return isShared ? "copy/" + name : name;
    }

    private Path folder() {
        if (settings.text(SettingKey.FRONTEND_COPY_FOLDER).isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "COPY may use no local files; set frontend.copy.folder, or write"
                            + " shared://name");
        }
        return settings.folder(SettingKey.FRONTEND_COPY_FOLDER).toAbsolutePath().normalize();
    }

    private ObjectStore shared() throws InterruptedException {
        return ObjectStore.open(SharedResources.storage(settings));
    }

    @Override
    public Optional<Path> localFile(String path) {
        if (path.startsWith(SHARED)) {
            return Optional.empty();
        }
        var file = new CopyFolder(folder()).file(name(path));
        if (!Files.isRegularFile(file)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s: path=%s",
                    Files.isDirectory(file)
                            ? "this is a folder; end its name with /"
                            : "there is no such file in frontend.copy.folder; 'terrane import'"
                                    + " reads the files of your machine",
                    path);
        }
        return Optional.of(file);
    }

    @Override
    public List<String> list(String folder) throws InterruptedException {
        var prefix = name(folder);
        if (!folder.startsWith(SHARED)) {
            return new CopyFolder(folder())
                    .list(prefix).stream().map(name -> folder + name).toList();
        }
        try (var store = shared()) {
            return store.list(prefix).stream()
                    .map(object -> folder + object.name().substring(prefix.length()))
                    .toList();
        }
    }

    @Override
    public boolean download(String path, Path file) throws InterruptedException {
        Invariant.check(path.startsWith(SHARED), "a local file is read where it is: %s", path);
        try (var store = shared()) {
            return store.download(name(path), file);
        }
    }

    @Override
    public void upload(String path, Path file) throws InterruptedException {
        if (!path.startsWith(SHARED)) {
            new CopyFolder(folder()).write(name(path), file);
            return;
        }
        try (var store = shared()) {
            store.upload(name(path), file);
        }
    }
}
