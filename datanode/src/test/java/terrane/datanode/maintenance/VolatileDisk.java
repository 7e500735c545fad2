package terrane.datanode.maintenance;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// A disk that keeps changes in memory until they are synced, as POSIX allows: the content of a
/// file by a sync of the file, names by a sync of their folder.
final class VolatileDisk {
    private final Path root;
    private final Folder top = new Folder();

    /// What a power cut leaves of the changes that were not synced.
    enum Loss {
        NOTHING_UNSYNCED_STAYS,

        /// Names are on the disk, but the content behind them is not.
        NAMES_STAY,

        /// As [#NAMES_STAY], with the first half of the content.
        HALF_STAYS,

        /// Some names and some contents stay.
        SOME_STAY,

        /// Only the process was killed.
        ALL_STAYS
    }

    private sealed interface Entry {}

    private static final class Folder implements Entry {
        private final SortedMap<String, Entry> now = new TreeMap<>();
        private SortedMap<String, Entry> synced = new TreeMap<>();
    }

    private static final class Content implements Entry {
        private byte[] now = {};
        private byte[] synced = {};
    }

    VolatileDisk(Path root) {
        this.root = root;
    }

    void apply(FileStep step) {
        switch (step) {
            case FileStep.CreateFile(var file) -> put(file, new Content());
            case FileStep.Write(var file, long position, var bytes) -> {
                var content = (Content) find(file);
                int end = Math.toIntExact(position + bytes.length);
                content.now = Arrays.copyOf(content.now, Math.max(content.now.length, end));
                System.arraycopy(bytes, 0, content.now, (int) position, bytes.length);
            }
            case FileStep.CreateFolder(var folder) -> put(folder, new Folder());
            case FileStep.Sync(var path, _) -> {
                switch (find(path)) {
                    case Folder folder -> folder.synced = new TreeMap<>(folder.now);
                    case Content content -> content.synced = content.now;
                }
            }
            case FileStep.Link(var name, var file) -> put(name, find(file));
            case FileStep.Move(var from, var to) -> {
                put(to, find(from));
                remove(from);
            }
            case FileStep.Delete(var path) -> remove(path);
        }
    }

    private Entry find(Path path) {
        Entry found = top;
        if (!path.equals(root)) {
            for (var name : root.relativize(path)) {
                found =
                        Optional.ofNullable(((Folder) found).now.get(name.toString()))
                                .orElseThrow(() -> new IllegalStateException("no file " + path));
            }
        }
        return found;
    }

    private void put(Path path, Entry entry) {
        ((Folder) find(path.resolveSibling(""))).now.put(path.getFileName().toString(), entry);
    }

    private void remove(Path path) {
        ((Folder) find(path.resolveSibling(""))).now.remove(path.getFileName().toString());
    }

    /// Returns the files and folders after a power cut, by their names below the root. The name of
    /// a folder ends in a slash.
    ///
    /// @param seed decides what stays with [Loss#SOME_STAY]
    SortedMap<String, ByteBuffer> remains(Loss loss, long seed) {
        var found = new TreeMap<String, ByteBuffer>();
        var random = new Random(seed);
        collect("", top, loss, random::nextBoolean, found);
        return found;
    }

    private static void collect(
            String prefix,
            Folder folder,
            Loss loss,
            BooleanSupplier coin,
            Map<String, ByteBuffer> into) {
        boolean stays =
                switch (loss) {
                    case NOTHING_UNSYNCED_STAYS -> false;
                    case SOME_STAY -> coin.getAsBoolean();
                    case NAMES_STAY, HALF_STAYS, ALL_STAYS -> true;
                };
        (stays ? folder.now : folder.synced)
                .forEach((name, entry) -> {
                    switch (entry) {
                        case Folder inner -> {
                            into.put(prefix + name + "/", ByteBuffer.allocate(0));
                            collect(prefix + name + "/", inner, loss, coin, into);
                        }
                        case Content file ->
                                into.put(prefix + name, ByteBuffer.wrap(left(file, loss, coin)));
                    }
                });
    }

    private static byte[] left(Content file, Loss loss, BooleanSupplier coin) {
        return switch (loss) {
            case NOTHING_UNSYNCED_STAYS, NAMES_STAY -> file.synced;
            case HALF_STAYS ->
                    Arrays.equals(file.synced, file.now)
                            ? file.now
                            : Arrays.copyOf(file.now, file.now.length / 2);
            case SOME_STAY -> coin.getAsBoolean() ? file.now : file.synced;
            case ALL_STAYS -> file.now;
        };
    }
}
