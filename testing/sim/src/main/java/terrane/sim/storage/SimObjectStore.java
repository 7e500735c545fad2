package terrane.sim.storage;

import terrane.engine.storage.ObjectNames;
import terrane.engine.storage.ObjectStore;
import terrane.sim.world.SimProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The shared storage, as seen by one simulated process. Downloaded files are real files in the
/// process's own folder.
public final class SimObjectStore implements ObjectStore {
    private final SimStorage storage;
    private final SimProcess process;

    public SimObjectStore(SimStorage storage, SimProcess process) {
        this.storage = storage;
        this.process = process;
    }

    @Override
    public CreateResult create(String name, byte[] content) throws InterruptedException {
        return storage.create(process, ObjectNames.check(name), content);
    }

    @Override
    public void upload(String name, Path file) throws InterruptedException {
        ObjectNames.check(name);
        byte[] content = read(file);
        storage.call(process, () -> storage.put(name, content));
    }

    @Override
    public boolean copy(String name, String copy) throws InterruptedException {
        ObjectNames.check(name);
        ObjectNames.check(copy);
        var found = new ArrayList<Optional<byte[]>>();
        storage.call(
                process,
                () -> {
                    found.add(storage.content(name));
                    storage.content(name).ifPresent(content -> storage.put(copy, content));
                });
        return found.getFirst().isPresent();
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Optional<byte[]> read(String name) throws InterruptedException {
        ObjectNames.check(name);
        var found = new ArrayList<Optional<byte[]>>();
        storage.call(process, () -> found.add(storage.content(name)));
        return found.getFirst().map(byte[]::clone);
    }

    @Override
    public Optional<byte[]> read(String name, long position, int length)
            throws InterruptedException {
        return read(name)
                .map(content -> {
                    int from = (int) Math.min(position, content.length);
                    return Arrays.copyOfRange(
                            content, from, Math.min(content.length, from + length));
                });
    }

    @Override
    public boolean download(String name, Path file) throws InterruptedException {
        var content = read(name);
        try {
            if (content.isPresent()) {
                Files.write(file, content.get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return content.isPresent();
    }

    @Override
    public List<ObjectInfo> list(String prefix) throws InterruptedException {
        ObjectNames.checkPrefix(prefix);
        var found = new ArrayList<ObjectInfo>();
        storage.call(
                process,
                () -> {
                    for (var name : storage.names(prefix)) {
                        long size = storage.content(name).orElseThrow().length;
                        found.add(new ObjectInfo(name, size, storage.modified(name)));
                    }
                });
        return List.copyOf(found);
    }

    @Override
    public void delete(String name) throws InterruptedException {
        ObjectNames.check(name);
        storage.call(process, () -> storage.deleteNow(name));
    }

    @Override
    public void close() {}
}
