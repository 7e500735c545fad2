package terrane.cli.role;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The files of COPY in a folder, under any names that people give them. Names pass through URIs,
/// because Java knows no accents in a path when the process has no locale.
///
/// The caller checks that no name leads out of the folder.
///
/// @param label of the folder in messages
record CopyFolder(Path root, String label) {
    /// Also finds a file whose accents are separate characters, as macOS stores them.
    Path file(String name) {
        for (var form :
                List.of(
                        name,
                        Normalizer.normalize(name, Normalizer.Form.NFC),
                        Normalizer.normalize(name, Normalizer.Form.NFD))) {
            if (Files.exists(path(form))) {
                return path(form);
            }
        }
        return path(name);
    }

    private Path path(String name) {
        var escaped =
                HexFormat.of()
                        .withPrefix("%")
                        .formatHex(name.getBytes(StandardCharsets.UTF_8))
                        .replace("%2f", "/");
        return Path.of(URI.create(root.toUri().toString().replaceFirst("/?$", "/") + escaped));
    }

    /// The files in a folder and below it, by their sorted names from there on. Links to folders
    /// are not followed.
    List<String> list(String folder) {
        var names = new ArrayList<String>();
        try {
            if (Files.isDirectory(file(folder))) {
                var top = file(folder).toRealPath();
                Files.walkFileTree(top, new Lister(top, names));
            }
        } catch (IOException e) {
            throw failed("list the folder", folder, e);
        }
        return names.stream().sorted().toList();
    }

    /// Replaces a file at once.
    void write(String name, Path content) {
        var target = file(name);
        try {
            var folder = Files.createDirectories(target.resolveSibling(""));
            var part = Files.createTempFile(folder, ".", ".part");
            try {
                Files.copy(content, part, StandardCopyOption.REPLACE_EXISTING);
                sync(part);
                Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(part);
            }
            sync(folder);
        } catch (IOException e) {
            throw failed("write the file", name, e);
        }
    }

    private static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /// The message of a file system's exception has a path of this machine, so it stays out.
    private TerraneException failed(String what, String name, IOException e) {
        var reason = e instanceof FileSystemException system ? system.getReason() : e.getMessage();
        return new TerraneException.Rejected(
                ErrorCode.FOLDER_FAILED,
                ("COPY cannot %s; check the room and the permissions in " + "%s: path=%s error=%s")
                        .formatted(
                                what,
                                label,
                                name,
                                reason == null ? e.getClass().getSimpleName() : reason),
                e);
    }

    private static final class Lister extends SimpleFileVisitor<Path> {
        private final Path top;
        private final List<String> names;

        Lister(Path top, List<String> names) {
            this.top = top;
            this.names = names;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            boolean isHidden =
                    !folder.equals(top) && String.valueOf(folder.getFileName()).startsWith(".");
            return isHidden ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
                names.add(file.toUri().getPath().substring(top.toUri().getPath().length()));
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
