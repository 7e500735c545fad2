package terrane.cli.upgrade.format1;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.record.internal.MemoryRecords;

import terrane.cli.output.Screen;
import terrane.core.Randomness;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.SystemClock;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;
import terrane.engine.wal.Wal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A copy of the folder that release d82b49eb wrote, with its broker's topics in memory.
final class OldCluster {
    static final Path RELEASE =
            Path.of(System.getProperty("terrane.root", ".."), "testing/releases/1");
    static final List<String> METASRVS = List.of("0", "1", "2");

    final Path root;
    final Topics topics = new Topics();
    final ByteArrayOutputStream output = new ByteArrayOutputStream();

    /// Runs after each change of the storage, and before each create.
    Runnable onChange = () -> {};

    OldCluster(Path root) throws IOException, InterruptedException {
        this.root = Files.createDirectories(root);
        var archive = RELEASE.resolve("data.tar.gz").toString();
        var tar =
                new ProcessBuilder(
                        "tar",
                        "--no-same-owner",
                        "--exclude=*index",
                        "-xzf",
                        archive,
                        "-C",
                        root.toString());
        assertThat(
                        tar.inheritIO()
                                .redirectInput(ProcessBuilder.Redirect.PIPE)
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                                .start()
                                .waitFor())
                .isZero();
        try (var files = Files.walk(root.resolve("broker"))) {
            for (var file :
                    files.filter(each -> each.toString().contains("/terrane-wal-"))
                            .sorted()
                            .toList()) {
                topics.load(file);
            }
        }
    }

    Path metasrv(String id) {
        return root.resolve("metasrv-" + id);
    }

    ObjectStore store() throws InterruptedException {
        return new WatchedStore(
                ObjectStore.open(new StorageConfig.Folder(root.resolve("storage"))));
    }

    Screen screen() {
        return new Screen(new PrintStream(output, true, StandardCharsets.UTF_8), false);
    }

    /// As on a machine that has the folders of these metasrvs.
    Conversion conversion(List<String> ids) throws InterruptedException {
        var folders = new TreeMap<String, MetasrvFolder>();
        ids.forEach(id -> folders.put(id, new MetasrvFolder(metasrv(id))));
        return new Conversion(
                folders,
                METASRVS.size(),
                store(),
                new SystemClock(),
                Randomness.system(),
                screen());
    }

    Conversion.Outcome convert(List<String> ids) throws IOException, InterruptedException {
        return conversion(ids).run(() -> topics);
    }

    /// The content of each file but the lock that Ratis takes too.
    Map<Path, ByteBuffer> files() throws IOException {
        var contents = new TreeMap<Path, ByteBuffer>();
        try (var files = Files.walk(root)) {
            for (var file :
                    files.filter(Files::isRegularFile)
                            .filter(each -> !each.endsWith("in_use.lock"))
                            .toList()) {
                contents.put(root.relativize(file), ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    /// The topics, each of which has one partition.
    static final class Topics implements Wal {
        final Map<String, String> ids = new TreeMap<>();
        final Map<String, TreeMap<Long, byte[]>> records = new TreeMap<>();

        private void load(Path file) throws IOException {
            var topic =
                    String.valueOf(Objects.requireNonNull(file.getParent()).getFileName())
                            .replaceFirst("-0$", "");
            if (file.endsWith("partition.metadata")) {
                ids.put(topic, Files.readString(file).replaceFirst("(?s).*topic_id: ", "").strip());
            } else if (file.toString().endsWith(".log")) {
                var log = records.computeIfAbsent(topic, _ -> new TreeMap<>());
                for (var record :
                        MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file)))
                                .records()) {
                    byte[] bytes = new byte[record.valueSize()];
                    record.value().get(bytes);
                    log.put(record.offset(), bytes);
                }
            }
        }

        SortedMap<Long, byte[]> log(WalPartition partition) {
            return Objects.requireNonNull(records.get(partition.topic()));
        }

        WalOffset append(WalPartition partition, byte[] record) {
            var offset = end(partition);
            log(partition).put(offset.value(), record);
            return offset;
        }

        @Override
        public Producer producer(WalPartition partition) {
            return new Producer() {
                @Override
                public void send(byte[] record, Outcome outcome) {
                    outcome.landed(append(partition, record));
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Reader reader(WalPartition partition, WalOffset from) {
            return new Reader() {
                private WalOffset position = from;

                @Override
                public List<Entry> poll(Duration timeout) {
                    var entries =
                            log(partition).tailMap(position.value()).entrySet().stream()
                                    .limit(5)
                                    .map(each ->
                                            new Entry(
                                                    new WalOffset(each.getKey()), each.getValue()))
                                    .toList();
                    position = entries.getLast().offset().next();
                    return entries;
                }

                @Override
                public void seek(WalOffset offset) {
                    position = offset;
                }

                @Override
                public WalOffset position() {
                    return position;
                }

                @Override
                public Optional<WalOffset> lastKnownEnd() {
                    return Optional.of(end(partition));
                }

                @Override
                public void wakeup() {}

                @Override
                public void close() {}
            };
        }

        @Override
        public WalOffset end(WalPartition partition) {
            return new WalOffset(log(partition).isEmpty() ? 0 : log(partition).lastKey() + 1);
        }

        @Override
        public String topicId(String topic) {
            return Objects.requireNonNull(ids.get(topic));
        }

        @Override
        public void close() {}
    }

    private final class WatchedStore implements ObjectStore {
        private final ObjectStore store;

        WatchedStore(ObjectStore store) {
            this.store = store;
        }

        @Override
        public CreateResult create(String name, byte[] content) throws InterruptedException {
            onChange.run();
            var result = store.create(name, content);
            onChange.run();
            return result;
        }

        @Override
        public void upload(String name, Path file) throws InterruptedException {
            store.upload(name, file);
            onChange.run();
        }

        @Override
        public boolean copy(String name, String copy) throws InterruptedException {
            boolean exists = store.copy(name, copy);
            onChange.run();
            return exists;
        }

        @Override
        public void delete(String name) throws InterruptedException {
            store.delete(name);
            onChange.run();
        }

        @Override
        public Optional<byte[]> read(String name) throws InterruptedException {
            return store.read(name);
        }

        @Override
        public Optional<byte[]> read(String name, long position, int length)
                throws InterruptedException {
            return store.read(name, position, length);
        }

        @Override
        public boolean download(String name, Path file) throws InterruptedException {
            return store.download(name, file);
        }

        @Override
        public List<ObjectInfo> list(String prefix) throws InterruptedException {
            return store.list(prefix);
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
