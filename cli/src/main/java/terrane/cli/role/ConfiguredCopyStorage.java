package terrane.cli.role;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;
import terrane.frontend.statement.CopyStorage;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The files of COPY: `shared://name` lies under `copy/` on shared storage, any other path in
/// `frontend.copy.folder`. A frontend opens the storage only for a COPY.
record ConfiguredCopyStorage(Settings settings) implements CopyStorage {
    private static final String SHARED = "shared://";

    /// No part begins with a point, so none leads out of its folder.
    private static final Pattern NAME = Pattern.compile("(?![./])(?!.*/[./])[\\w./=-]{0,500}");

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
                    "COPY cannot use this path; write a name of letters, digits and _./=- for a"
                            + " file in frontend.copy.folder, or shared://name for one on shared"
                            + " storage: path=%s",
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

    private ObjectStore open(String path) throws InterruptedException {
        return ObjectStore.open(
                path.startsWith(SHARED)
                        ? SharedResources.storage(settings)
                        : new StorageConfig.Folder(folder()));
    }

    @Override
    public List<String> list(String folder) throws InterruptedException {
        var prefix = name(folder);
        try (var store = open(folder)) {
            return store.list(prefix).stream()
                    .map(object -> folder + object.name().substring(prefix.length()))
                    .toList();
        }
    }

    @Override
    public boolean download(String path, Path file) throws InterruptedException {
        try (var store = open(path)) {
            return store.download(name(path), file);
        }
    }

    @Override
    public void upload(String path, Path file) throws InterruptedException {
        try (var store = open(path)) {
            store.upload(name(path), file);
        }
    }
}
