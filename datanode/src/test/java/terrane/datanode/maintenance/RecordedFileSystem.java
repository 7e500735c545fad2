package terrane.datanode.maintenance;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The file system of this machine, which also tells a test about every change.
final class RecordedFileSystem extends FileSystem {
    private static final FileSystem REAL = FileSystems.getDefault();
    private static final int CALLERS = 2;

    private final Consumer<FileStep> onStep;
    private final Provider provider = new Provider();

    /// @param onStep is called by the thread that has made the change, before it continues
    RecordedFileSystem(Consumer<FileStep> onStep) {
        this.onStep = onStep;
    }

    /// Returns the same file in this file system.
    Path of(Path real) {
        return new RecordedPath(this, real);
    }

    private static Path unwrap(Path path) {
        return path instanceof RecordedPath recorded ? recorded.real : path;
    }

    private static String callers() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.filter(frame -> frame.getClassName().startsWith("terrane.engine."))
                                .limit(CALLERS)
                                .map(frame ->
                                        frame.getClassName().replaceFirst(".*\\.", "")
                                                + "."
                                                + frame.getMethodName())
                                .collect(Collectors.joining(" < ")));
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public void close() {}

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return REAL.getSeparator();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return REAL.getRootDirectories();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return REAL.getFileStores();
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return REAL.supportedFileAttributeViews();
    }

    @Override
    public Path getPath(String first, String... more) {
        return of(REAL.getPath(first, more));
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
        return REAL.getPathMatcher(pattern);
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        return REAL.getUserPrincipalLookupService();
    }

    @Override
    public WatchService newWatchService() throws IOException {
        return REAL.newWatchService();
    }

    private static final class RecordedPath implements Path {
        private final RecordedFileSystem files;
        private final Path real;

        RecordedPath(RecordedFileSystem files, Path real) {
            this.files = files;
            this.real = real;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof RecordedPath that && real.equals(that.real);
        }

        @Override
        public int hashCode() {
            return real.hashCode();
        }

        private Path same(Path other) {
            return new RecordedPath(files, other);
        }

        @Override
        public FileSystem getFileSystem() {
            return files;
        }

        @Override
        public boolean isAbsolute() {
            return real.isAbsolute();
        }

        @Override
        public Path getRoot() {
            return same(real.getRoot());
        }

        @Override
        public Path getFileName() {
            return same(real.getFileName());
        }

        @Override
        public @Nullable Path getParent() {
            return real.getParent() == null ? null : same(real.getParent());
        }

        @Override
        public int getNameCount() {
            return real.getNameCount();
        }

        @Override
        public Path getName(int index) {
            return same(real.getName(index));
        }

        @Override
        public Path subpath(int from, int to) {
            return same(real.subpath(from, to));
        }

        @Override
        public boolean startsWith(Path other) {
            return real.startsWith(unwrap(other));
        }

        @Override
        public boolean endsWith(Path other) {
            return real.endsWith(unwrap(other));
        }

        @Override
        public Path normalize() {
            return same(real.normalize());
        }

        @Override
        public Path resolve(Path other) {
            return same(real.resolve(unwrap(other)));
        }

        @Override
        public Path relativize(Path other) {
            return same(real.relativize(unwrap(other)));
        }

        @Override
        public URI toUri() {
            return real.toUri();
        }

        @Override
        public File toFile() {
            return real.toFile();
        }

        @Override
        public Path toAbsolutePath() {
            return same(real.toAbsolutePath());
        }

        @Override
        public Path toRealPath(LinkOption... options) throws IOException {
            return same(real.toRealPath(options));
        }

        @Override
        public WatchKey register(
                WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers)
                throws IOException {
            return real.register(watcher, events, modifiers);
        }

        @Override
        public int compareTo(Path other) {
            return real.compareTo(unwrap(other));
        }

        @Override
        public String toString() {
            return real.toString();
        }
    }

    private final class Provider extends FileSystemProvider {
        @Override
        public String getScheme() {
            return "recorded";
        }

        @Override
        public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileSystem getFileSystem(URI uri) {
            return RecordedFileSystem.this;
        }

        @Override
        public Path getPath(URI uri) {
            return of(Path.of(uri));
        }

        @Override
        public SeekableByteChannel newByteChannel(
                Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            return newFileChannel(path, options, attributes);
        }

        @Override
        public FileChannel newFileChannel(
                Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            boolean isNew = !Files.exists(unwrap(path));
            var channel = FileChannel.open(unwrap(path), options, attributes);
            if (isNew) {
                onStep.accept(new FileStep.CreateFile(unwrap(path)));
            } else if (options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
                throw new UnsupportedOperationException("files are written once");
            }
            return new RecordedChannel(unwrap(path), channel);
        }

        @Override
        public DirectoryStream<Path> newDirectoryStream(
                Path folder, DirectoryStream.Filter<? super Path> filter) throws IOException {
            var paths = new ArrayList<Path>();
            try (var entries = Files.newDirectoryStream(unwrap(folder))) {
                for (var entry : entries) {
                    if (filter.accept(of(entry))) {
                        paths.add(of(entry));
                    }
                }
            }
            return new DirectoryStream<>() {
                @Override
                public Iterator<Path> iterator() {
                    return paths.iterator();
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void createDirectory(Path folder, FileAttribute<?>... attributes)
                throws IOException {
            Files.createDirectory(unwrap(folder), attributes);
            onStep.accept(new FileStep.CreateFolder(unwrap(folder)));
        }

        @Override
        public void createLink(Path name, Path file) throws IOException {
            Files.createLink(unwrap(name), unwrap(file));
            onStep.accept(new FileStep.Link(unwrap(name), unwrap(file)));
        }

        @Override
        public void delete(Path path) throws IOException {
            Files.delete(unwrap(path));
            onStep.accept(new FileStep.Delete(unwrap(path)));
        }

        @Override
        public void copy(Path from, Path to, CopyOption... options) throws IOException {
            Files.copy(unwrap(from), unwrap(to), options);
            onStep.accept(new FileStep.CreateFile(unwrap(to)));
            onStep.accept(new FileStep.Write(unwrap(to), 0, Files.readAllBytes(unwrap(to))));
        }

        @Override
        public void move(Path from, Path to, CopyOption... options) throws IOException {
            Files.move(unwrap(from), unwrap(to), options);
            onStep.accept(new FileStep.Move(unwrap(from), unwrap(to)));
        }

        @Override
        public boolean isSameFile(Path one, Path other) throws IOException {
            return Files.isSameFile(unwrap(one), unwrap(other));
        }

        @Override
        public boolean isHidden(Path path) throws IOException {
            return Files.isHidden(unwrap(path));
        }

        @Override
        public FileStore getFileStore(Path path) throws IOException {
            return Files.getFileStore(unwrap(path));
        }

        @Override
        public void checkAccess(Path path, AccessMode... modes) throws IOException {
            REAL.provider().checkAccess(unwrap(path), modes);
        }

        @Override
        public <V extends FileAttributeView> V getFileAttributeView(
                Path path, Class<V> type, LinkOption... options) {
            return Files.getFileAttributeView(unwrap(path), type, options);
        }

        @Override
        public <A extends BasicFileAttributes> A readAttributes(
                Path path, Class<A> type, LinkOption... options) throws IOException {
            return Files.readAttributes(unwrap(path), type, options);
        }

        @Override
        public Map<String, Object> readAttributes(
                Path path, String attributes, LinkOption... options) throws IOException {
            return Files.readAttributes(unwrap(path), attributes, options);
        }

        @Override
        public void setAttribute(Path path, String name, Object value, LinkOption... options)
                throws IOException {
            Files.setAttribute(unwrap(path), name, value, options);
        }
    }

    /// Folders are opened too, to sync them.
    private final class RecordedChannel extends FileChannel {
        private final Path path;
        private final FileChannel real;

        RecordedChannel(Path path, FileChannel real) {
            this.path = path;
            this.real = real;
        }

        @Override
        public int write(ByteBuffer from) throws IOException {
            int written = write(from, real.position());
            real.position(real.position() + written);
            return written;
        }

        @Override
        public int write(ByteBuffer from, long position) throws IOException {
            byte[] bytes = new byte[from.remaining()];
            from.duplicate().get(bytes);
            int written = real.write(from, position);
            if (written != bytes.length) {
                throw new IOException("the disk took only a part: bytes=" + written);
            }
            onStep.accept(new FileStep.Write(path, position, bytes));
            return written;
        }

        @Override
        public long write(ByteBuffer[] from, int offset, int length) throws IOException {
            long written = 0;
            for (var buffer : List.of(from).subList(offset, offset + length)) {
                written += write(buffer);
            }
            return written;
        }

        @Override
        public void force(boolean metadata) throws IOException {
            onStep.accept(new FileStep.Sync(path, callers()));
        }

        @Override
        public int read(ByteBuffer to) throws IOException {
            return real.read(to);
        }

        @Override
        public long read(ByteBuffer[] to, int offset, int length) throws IOException {
            return real.read(to, offset, length);
        }

        @Override
        public int read(ByteBuffer to, long position) throws IOException {
            return real.read(to, position);
        }

        @Override
        public long position() throws IOException {
            return real.position();
        }

        @Override
        public FileChannel position(long position) throws IOException {
            real.position(position);
            return this;
        }

        @Override
        public long size() throws IOException {
            return real.size();
        }

        @Override
        public long transferTo(long position, long count, WritableByteChannel to)
                throws IOException {
            return real.transferTo(position, count, to);
        }

        @Override
        public FileLock tryLock(long position, long size, boolean isShared) throws IOException {
            return real.tryLock(position, size, isShared);
        }

        @Override
        public FileLock lock(long position, long size, boolean isShared) throws IOException {
            return real.lock(position, size, isShared);
        }

        @Override
        public FileChannel truncate(long size) {
            throw new UnsupportedOperationException("files are written once");
        }

        @Override
        public long transferFrom(ReadableByteChannel from, long position, long count) {
            throw new UnsupportedOperationException("not recorded");
        }

        @Override
        public MappedByteBuffer map(MapMode mode, long position, long size) {
            throw new UnsupportedOperationException("not recorded");
        }

        @Override
        protected void implCloseChannel() throws IOException {
            real.close();
        }
    }
}
