package terrane.engine.storage;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;

/// Keeps local copies of data files, up to a number of bytes. To make room for a new file, it
/// evicts the least recently used files that no scan has open. Files never change, so it keeps them
/// over a restart; after a crash it starts empty ([CacheIndex]). Thread-safe.
///
/// Files are numbered, and no number is used twice. So a path never stands for two different files,
/// which would confuse DuckDB if it remembers a file by its path.
public final class FileCache implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(FileCache.class.getName());
    private static final Pattern CACHED_FILE = Pattern.compile("cached-[0-9]+\\.parquet(\\.part)?");
    private static final String LOCK_FILE = ".lock";

    /// Behind the name of an object, makes the key of its [PartialCopy].
    private static final String PARTS = "#parts";

    private final ObjectStore store;
    private final Path folder;
    private final FileChannel folderLock;
    private final long bytesMax;
    private final long freeMin;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition downloadEnded = lock.newCondition();

    /// Least recently used first.
    private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>(64, 0.75f, true);

    private long nextFileNumber;
    private long usedBytes;
    private long hits;
    private long misses;

    /// @param folder for this cache alone; created if it does not exist
    /// @param freeMin bytes that the cache leaves free on the disk for other writers
    /// @throws TerraneException.Unavailable if the folder cannot be used, or another cache uses it
    public FileCache(ObjectStore store, Path folder, long bytesMax, long freeMin) {
        this.store = store;
        this.bytesMax = bytesMax;
        this.freeMin = freeMin;
        try {
            this.folder = Files.createDirectories(folder).toRealPath();
            this.folderLock = lockFolder(this.folder.resolve(LOCK_FILE));
            var kept = loadFiles(CacheIndex.take(this.folder));
            deleteCachedFiles(kept);
        } catch (IOException e) {
            throw failed("open its folder", folder, e);
        }
    }

    /// Takes over the files of the last run that are still there.
    private Set<Path> loadFiles(List<CacheIndex.CachedFile> files) throws IOException {
        var kept = new HashSet<Path>();
        for (var file : files) {
            nextFileNumber = Math.max(nextFileNumber, file.number() + 1);
            var path = folder.resolve(CacheIndex.fileName(file.number()));
            if (Files.exists(path) && Files.size(path) == file.sizeBytes()) {
                var entry = new Entry(path, file.number(), file.sizeBytes());
                entry.isReady = true;
                entry.isRead = file.isRead();
                entry.pins = 0;
                add(file.objectName(), entry);
                kept.add(path);
            }
        }
        evict(usedBytes - bytesMax); // the limit may be lower now
        return kept;
    }

    /// An open file. The cache keeps it until the handle is closed.
    public final class Handle implements AutoCloseable {
        private final Entry entry;
        private final Runnable onClose;
        private boolean isOpen = true;

        private Handle(Entry entry) {
            this(entry, () -> {});
        }

        /// @param onClose runs under the lock
        private Handle(Entry entry, Runnable onClose) {
            this.entry = entry;
            this.onClose = onClose;
        }

        public Path path() {
            return entry.path;
        }

        /// Allows the cache to evict the file. Closing it again does nothing.
        @Override
        public void close() {
            lock.lock();
            try {
                if (isOpen) {
                    isOpen = false;
                    entry.pins--;
                    onClose.run();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /// @param pinnedBytes size of the files that are open or being downloaded
    /// @param hits since the start, as `misses`
    public record Usage(
            int files, long usedBytes, long pinnedBytes, long bytesMax, long hits, long misses) {}

    /// Opens the local copy of an object. Blocks while this caller or another downloads it.
    ///
    /// @param sizeBytes as the manifest says
    /// @throws TerraneException.Unavailable if the store does not reply, if the cache is full of
    ///   open files (code OVERLOADED), or if the disk has no room (code FOLDER_FAILED)
    /// @throws TerraneException.Corrupt with code CORRUPT_FILE if the object does not exist or has
    ///   another size
    public Handle open(String objectName, long sizeBytes) throws InterruptedException {
        return open(objectName, sizeBytes, new StoreTraffic());
    }

    /// As [#open(String, long)], and counts the download.
    public Handle open(String objectName, long sizeBytes, StoreTraffic traffic)
            throws InterruptedException {
        Entry entry;
        lock.lockInterruptibly();
        try {
            var cached = openCached(objectName);
            if (cached.isPresent()) {
                cached.get().entry.isRead = true;
                return cached.get();
            }
            ObjectNames.check(objectName); // not before, because it takes longer than all the rest
            entry = reserve(objectName, sizeBytes);
            entry.isRead = true;
            misses++;
        } finally {
            lock.unlock();
        }
        var handle = download(objectName, entry);
        traffic.addRequest(sizeBytes);
        return handle;
    }

    /// Opens the local copy if it is complete; neither downloads nor waits.
    ///
    /// @param isRead whether to list it in [#recentlyRead]
    public Optional<Handle> openIfReady(String objectName, boolean isRead)
            throws InterruptedException {
        lock.lockInterruptibly();
        try {
            var entry = entries.get(objectName);
            if (entry == null || !entry.isReady) {
                return Optional.empty();
            }
            entry.isRead |= isRead;
            return openCached(objectName);
        } finally {
            lock.unlock();
        }
    }

    /// Whether there is a local copy, or one is being downloaded.
    public boolean has(String objectName) {
        lock.lock();
        try {
            return entries.containsKey(objectName);
        } finally {
            lock.unlock();
        }
    }

    /// What is here of a file, be it all or some blocks.
    public Optional<PartialCopy> parts(StoredFile file) {
        lock.lock();
        try {
            var whole = entries.get(file.object());
            return whole != null && whole.isReady && Files.exists(whole.path)
                    ? Optional.of(new PartialCopy(whole.path, whole.sizeBytes, true))
                    : partsEntry(file).map(entry -> entry.parts);
        } finally {
            lock.unlock();
        }
    }

    private Optional<Entry> partsEntry(StoredFile file) {
        var entry = entries.get(file.object() + PARTS);
        if (entry != null && !Files.exists(entry.path)) {
            remove(file.object() + PARTS, entry);
            return Optional.empty();
        }
        return Optional.ofNullable(entry);
    }

    /// Keeps some blocks of a file, until they are evicted or the cache is closed. No two callers
    /// may add a block at the same time.
    ///
    /// @return false if there is no room, or the disk fails
    public boolean addPart(StoredFile file, long position, byte[] blocks) {
        try {
            reservePart(file, position, blocks.length).write(position, blocks);
            return true;
        } catch (IOException | TerraneException.Unavailable e) {
            LOG.log(System.Logger.Level.DEBUG, "part of a file is not cached: {0}", e.toString());
            return false;
        }
    }

    private PartialCopy reservePart(StoredFile file, long position, int length) throws IOException {
        String key = file.object() + PARTS;
        lock.lock();
        try {
            if (!folderLock.isOpen()) {
                throw new IOException("the cache is closed");
            }
            var _ = entries.get(key); // makes it the last to be evicted
            checkRoom(key, length);
            var entry = partsEntry(file).orElse(null);
            if (entry == null) {
                entry = newEntry(0);
                entry.pins = 0;
                entry.parts =
                        new PartialCopy(Files.createFile(entry.path), file.sizeBytes(), false);
                add(key, entry);
            }
            var parts = Objects.requireNonNull(entry.parts);
            // A write that failed has been counted too.
            long added =
                    Math.min(
                            parts.missingBytes(position, length),
                            file.sizeBytes() - entry.sizeBytes);
            entry.sizeBytes += added;
            usedBytes += added;
            return parts;
        } finally {
            lock.unlock();
        }
    }

    /// As [#openIfReady]. If all blocks of the file have been [added][#addPart], they become its
    /// copy.
    public Optional<Handle> openIfComplete(StoredFile file) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            var entry = entries.containsKey(file.object()) ? null : partsEntry(file).orElse(null);
            if (entry != null && Objects.requireNonNull(entry.parts).isComplete()) {
                entries.remove(file.object() + PARTS);
                entries.put(file.object(), entry);
                entry.isReady = true;
                entry.isRead = true;
                entry.pins++;
                misses++;
                return Optional.of(new Handle(entry));
            }
            return openIfReady(file.object(), true);
        } finally {
            lock.unlock();
        }
    }

    /// How much it could take in, if it evicted all that is not open.
    public long roomBytes() {
        var _ = folder.toFile().mkdirs(); // a folder that an operator has deleted has no room

        lock.lock();
        try {
            return Math.min(bytesMax, usedBytes + freeBytes() - freeMin) - pinnedBytes();
        } finally {
            lock.unlock();
        }
    }

    /// A path that no file has had or will have.
    public Path unusedPath() {
        lock.lock();
        try {
            return newEntry(0).path;
        } finally {
            lock.unlock();
        }
    }

    public ObjectStore store() {
        return store;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public static boolean isLackOfRoom(TerraneException.Unavailable e) {
        return e.code() == ErrorCode.OVERLOADED || e.code() == ErrorCode.FOLDER_FAILED;
    }

    /// Opens a file for a scan that needs some of its columns. Prefers a copy of the whole file, as
    /// [#open]. If the cache has no room for that, copies only these columns, for this scan alone:
    /// so a region may have files that are larger than the cache.
    ///
    /// @param fieldIds of the columns; reading others from the copy fails
    /// @throws TerraneException.Unavailable as [#open] does
    public Handle open(String objectName, long sizeBytes, Set<Integer> fieldIds)
            throws InterruptedException {
        return open(objectName, sizeBytes, fieldIds, new StoreTraffic());
    }

    public Handle open(
            String objectName, long sizeBytes, Set<Integer> fieldIds, StoreTraffic traffic)
            throws InterruptedException {
        try {
            return open(objectName, sizeBytes, traffic);
        } catch (TerraneException.Unavailable e) {
            if (!isLackOfRoom(e)) {
                throw e;
            }
        }
        return openColumns(objectName, sizeBytes, fieldIds, traffic);
    }

    /// Opens the copy of the whole file if there is one, and otherwise copies only some columns.
    ///
    /// @throws TerraneException.Unavailable as [#open] does
    public Handle openColumns(String objectName, long sizeBytes, Set<Integer> fieldIds)
            throws InterruptedException {
        return openColumns(objectName, sizeBytes, fieldIds, new StoreTraffic());
    }

    public Handle openColumns(
            String objectName, long sizeBytes, Set<Integer> fieldIds, StoreTraffic traffic)
            throws InterruptedException {
        ObjectNames.check(objectName);
        lock.lockInterruptibly();
        try {
            var cached = openCached(objectName);
            if (cached.isPresent()) {
                return cached.get();
            }
        } finally {
            lock.unlock();
        }
        var copy = ColumnCopy.plan(store, objectName, sizeBytes, fieldIds, traffic);
        Entry entry;
        // The name of no object, so that no other caller gets the copy.
        String key;
        lock.lockInterruptibly();
        try {
            key = objectName + "#" + nextFileNumber;
            entry = reserve(key, copy.neededBytes());
        } finally {
            lock.unlock();
        }
        return copyColumns(copy, key, entry);
    }

    private Handle copyColumns(ColumnCopy copy, String key, Entry entry)
            throws InterruptedException {
        boolean isComplete = false;
        try {
            copy.write(entry.path);
            isComplete = true;
            return new Handle(entry, () -> remove(key, entry));
        } catch (IOException e) {
            throw failed("copy columns", entry.path, e);
        } finally {
            endDownload(key, entry, isComplete);
        }
    }

    /// Opens a file that is read once, for a compaction. Uses the cached copy if there is one.
    /// Otherwise makes a copy beside the cache, so that no file is evicted that queries need, and
    /// deletes it when the handle is closed. Its size is limited by the disk only.
    ///
    /// @throws TerraneException.Unavailable if the store does not reply, or the disk has no room
    /// @throws TerraneException.Corrupt as [#open] does
    public Handle openOnce(String objectName, long sizeBytes) throws InterruptedException {
        ObjectNames.check(objectName);
        Entry entry;
        lock.lockInterruptibly();
        try {
            var cached = openCached(objectName);
            if (cached.isPresent()) {
                return cached.get();
            }
            evict(sizeBytes + freeMin - freeBytes());
            checkFreeBytes(sizeBytes);
            entry = newEntry(sizeBytes);
        } finally {
            lock.unlock();
        }
        boolean isComplete = false;
        try {
            fetch(objectName, entry);
            isComplete = true;
            return new Handle(entry, () -> delete(entry.path));
        } finally {
            if (!isComplete) {
                delete(entry.path);
            }
        }
    }

    /// Moves a file into the cache that was just written and uploaded, so that it need not be
    /// downloaded. If there is no room for it or it cannot be moved, deletes it. Never fails,
    /// because the cache is only an optimization for the caller.
    public void adopt(String objectName, Path file, long sizeBytes) {
        ObjectNames.check(objectName);
        lock.lock();
        try {
            var entry = newEntry(sizeBytes);
            boolean hasRoom = !entries.containsKey(objectName) && makeRoom(sizeBytes, 0);
            if (!hasRoom || !move(file, entry.path)) {
                delete(file);
                return;
            }
            entry.isReady = true;
            entry.pins = 0;
            add(objectName, entry);
        } finally {
            lock.unlock();
        }
    }

    /// The objects whose copies were opened by [#open] and are still here; the last one comes
    /// first.
    ///
    /// @param prefix of their names
    public List<String> recentlyRead(String prefix, int countMax) {
        lock.lock();
        try {
            return entries.sequencedEntrySet().reversed().stream()
                    .filter(entry -> entry.getValue().isRead && entry.getKey().startsWith(prefix))
                    .map(Map.Entry::getKey)
                    .limit(countMax)
                    .toList();
        } finally {
            lock.unlock();
        }
    }

    /// The size of the copies from each folder of the store, by its name with a slash at the end.
    public Map<String, Long> sizeByFolder() {
        lock.lock();
        try {
            var sizes = new HashMap<String, Long>();
            entries.forEach((name, entry) ->
                    sizes.merge(
                            name.substring(0, name.lastIndexOf('/') + 1),
                            entry.sizeBytes,
                            Long::sum));
            return sizes;
        } finally {
            lock.unlock();
        }
    }

    /// Evicts all files that are not open, to free the disk for writers that need it more.
    public void evictUnused() {
        lock.lock();
        try {
            evict(Long.MAX_VALUE);
        } finally {
            lock.unlock();
        }
    }

    public Usage usage() {
        lock.lock();
        try {
            return new Usage(entries.size(), usedBytes, pinnedBytes(), bytesMax, hits, misses);
        } finally {
            lock.unlock();
        }
    }

    /// Keeps the files for the next start and unlocks the folder. No file may be open any more.
    @Override
    public void close() {
        lock.lock();
        try (folderLock) { // closing it also releases the lock
            saveFiles();
        } catch (IOException e) {
            throw failed("close its folder", folder, e);
        } finally {
            lock.unlock();
        }
    }

    private void saveFiles() throws IOException {
        var files = new ArrayList<CacheIndex.CachedFile>();
        var kept = new HashSet<Path>();
        entries.forEach((name, entry) -> {
            if (entry.isReady && entry.pins == 0 && Files.exists(entry.path)) {
                files.add(
                        new CacheIndex.CachedFile(
                                name, entry.number, entry.sizeBytes, entry.isRead));
                kept.add(entry.path);
            }
        });
        entries.clear();
        usedBytes = 0;
        if (Files.isDirectory(folder)) { // an operator may have deleted it
            deleteCachedFiles(kept);
            CacheIndex.write(folder, files);
        }
    }

    /// Waits for a download that is in progress. If it fails, the caller downloads the file itself
    /// and so gets the error of its own attempt.
    private Optional<Handle> openCached(String objectName) throws InterruptedException {
        @Nullable Entry entry = entries.get(objectName);
        while (entry != null && !entry.isReady) {
            downloadEnded.await();
            entry = entries.get(objectName);
        }
        if (entry == null) {
            return Optional.empty();
        }
        if (!Files.exists(entry.path)) { // an operator or a cron job deleted it
            entries.remove(objectName);
            usedBytes -= entry.sizeBytes;
            return Optional.empty();
        }
        hits++;
        entry.pins++;
        return Optional.of(new Handle(entry));
    }

    private void checkRoom(String objectName, long sizeBytes) {
        if (!makeRoom(sizeBytes, sizeBytes)) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED,
                    "file cache is full of files in use: object=%s sizeBytes=%d usedBytes=%d"
                            + " maxBytes=%d",
                    objectName,
                    sizeBytes,
                    usedBytes,
                    bytesMax);
        }
        checkFreeBytes(sizeBytes);
    }

    private Entry reserve(String objectName, long sizeBytes) {
        checkRoom(objectName, sizeBytes);
        var entry = newEntry(sizeBytes);
        add(objectName, entry);
        return entry;
    }

    private void add(String objectName, Entry entry) {
        entries.put(objectName, entry);
        usedBytes += entry.sizeBytes;
    }

    private long pinnedBytes() {
        return entries.values().stream()
                .filter(entry -> entry.pins > 0)
                .mapToLong(entry -> entry.sizeBytes)
                .sum();
    }

    /// Evicts files until another one fits. Evicts nothing if it cannot fit into the cache.
    ///
    /// @param newBytes how many of `sizeBytes` are not on this disk yet
    private boolean makeRoom(long sizeBytes, long newBytes) {
        if (pinnedBytes() + sizeBytes > bytesMax) {
            return false;
        }
        long aboveCacheLimit = usedBytes + sizeBytes - bytesMax;
        long aboveDiskLimit = newBytes + freeMin - freeBytes();
        evict(Math.max(aboveCacheLimit, aboveDiskLimit));
        return true;
    }

    /// Evicts unused files until they add up to `sizeBytes`, or none is left.
    private void evict(long sizeBytes) {
        long remaining = sizeBytes;
        var oldestFirst = entries.values().iterator();
        while (remaining > 0 && oldestFirst.hasNext()) {
            var entry = oldestFirst.next();
            if (entry.pins == 0) {
                oldestFirst.remove();
                usedBytes -= entry.sizeBytes;
                remaining -= entry.sizeBytes;
                delete(entry.path);
            }
        }
    }

    private Handle download(String objectName, Entry entry) throws InterruptedException {
        boolean isComplete = false;
        try {
            fetch(objectName, entry);
            isComplete = true;
            return new Handle(entry);
        } finally {
            endDownload(objectName, entry, isComplete);
        }
    }

    private void fetch(String objectName, Entry entry) throws InterruptedException {
        if (!store.download(objectName, entry.path)) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_FILE, "data file is not in the store: object=%s", objectName);
        }
        checkSize(objectName, entry);
    }

    private static void checkSize(String objectName, Entry entry) {
        long sizeBytes;
        try {
            sizeBytes = Files.size(entry.path);
        } catch (IOException e) {
            throw failed("read the size of a file", entry.path, e);
        }
        if (sizeBytes != entry.sizeBytes) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_FILE,
                    "data file has another size than the manifest says: object=%s sizeBytes=%d"
                            + " expectedBytes=%d",
                    objectName,
                    sizeBytes,
                    entry.sizeBytes);
        }
    }

    private void endDownload(String objectName, Entry entry, boolean isComplete) {
        lock.lock();
        try {
            if (isComplete) {
                entry.isReady = true;
                var parts = entries.get(objectName + PARTS);
                if (parts != null) {
                    remove(objectName + PARTS, parts);
                }
            } else {
                remove(objectName, entry);
            }
            downloadEnded.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void remove(String objectName, Entry entry) {
        delete(entry.path);
        if (entries.remove(objectName, entry)) {
            usedBytes -= entry.sizeBytes;
        }
    }

    private static FileChannel lockFolder(Path file) throws IOException {
        var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock folderLock = null;
        try {
            folderLock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            folderLock = null; // another cache of this process has it
        }
        if (folderLock == null) {
            channel.close();
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "cache folder is used by another node: lock=%s",
                    file);
        }
        return channel;
    }

    /// An entry for a path that no file has had before.
    private Entry newEntry(long sizeBytes) {
        long number = nextFileNumber++;
        return new Entry(folder.resolve(CacheIndex.fileName(number)), number, sizeBytes);
    }

    private long freeBytes() {
        return folder.toFile().getUsableSpace();
    }

    /// Creates the folder again if an operator or a cron job has deleted it.
    ///
    /// @throws TerraneException.Unavailable if a file of that size does not fit on the disk
    private void checkFreeBytes(long sizeBytes) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw failed("make its folder", folder, e);
        }
        long freeBytes = freeBytes();
        if (freeBytes < sizeBytes) {
            throw TerraneException.unavailable(
                    ErrorCode.FOLDER_FAILED,
                    "local disk has no room for a copy of a data file, free some space: folder=%s"
                            + " freeBytes=%d neededBytes=%d",
                    folder,
                    freeBytes,
                    sizeBytes);
        }
    }

    private boolean move(Path from, Path to) {
        try {
            Files.createDirectories(folder);
            Files.move(from, to);
            return true;
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "file cannot be moved into the cache: path={0} error={1}",
                    from,
                    e);
            return false;
        }
    }

    /// A file that cannot be deleted stays until the next start. Until then it takes space that the
    /// cache does not count.
    private static void delete(Path file) {
        try {
            Files.deleteIfExists(DurableFiles.partFile(file));
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cached file cannot be deleted: path={0} error={1}",
                    file,
                    e);
        }
    }

    private void deleteCachedFiles(Set<Path> kept) throws IOException {
        try (var files = Files.newDirectoryStream(folder)) {
            for (var file : files) {
                if (!kept.contains(file)
                        && CACHED_FILE.matcher(String.valueOf(file.getFileName())).matches()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static TerraneException.Unavailable failed(String what, Path path, IOException e) {
        return new TerraneException.Unavailable(
                ErrorCode.FOLDER_FAILED,
                "file cache cannot %s: path=%s error=%s".formatted(what, path, e),
                Duration.ofSeconds(1),
                e);
    }

    /// Guarded by the lock, except for the final fields.
    private static final class Entry {
        final Path path;
        final long number;

        /// Changes only if it has `parts`.
        long sizeBytes;

        @Nullable PartialCopy parts;

        /// How many handles are open. The first one belongs to the caller that downloads the file.
        int pins = 1;

        boolean isReady;

        /// Whether a scan has used it. It may also come from a flush.
        boolean isRead;

        Entry(Path path, long number, long sizeBytes) {
            this.path = path;
            this.number = number;
            this.sizeBytes = sizeBytes;
        }
    }
}
