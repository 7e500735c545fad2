package terrane.cli.cases;

import terrane.engine.storage.ObjectStore;
import terrane.frontend.statement.CopyStorage;

import java.nio.file.Path;
import java.util.List;

/// The files of COPY, under any name.
record CaseCopyStorage(ObjectStore store) implements CopyStorage {
    @Override
    public void check(String path) {}

    @Override
    public List<String> list(String folder) throws InterruptedException {
        return store.list(folder).stream().map(object -> object.name()).toList();
    }

    @Override
    public boolean download(String path, Path file) throws InterruptedException {
        return store.download(path, file);
    }

    @Override
    public void upload(String path, Path file) throws InterruptedException {
        store.upload(path, file);
    }
}
