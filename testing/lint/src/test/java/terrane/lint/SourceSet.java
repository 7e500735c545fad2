package terrane.lint;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Java files that are compiled together: the main sources of a module, or its tests.
///
/// @param folder `src/main` or `src/test` of the module
record SourceSet(Path folder, List<Path> files, String classPath) {
    /// Returns the sets of a built module in which any file is wanted.
    static List<SourceSet> of(Path module, Predicate<Path> isWanted) throws IOException {
        var sets = new ArrayList<SourceSet>();
        for (var scope : List.of("main", "test")) {
            var folder = module.resolve("src").resolve(scope);
            var files = javaFiles(folder.resolve("java")).stream().filter(isWanted).toList();
            if (!files.isEmpty()) {
                sets.add(new SourceSet(folder, files, classPath(module.resolve("target"))));
            }
        }
        return sets;
    }

    private static List<Path> javaFiles(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (var paths = Files.walk(folder)) {
            return paths.filter(path -> path.toString().endsWith(".java")).sorted().toList();
        }
    }

    private static String classPath(Path target) throws IOException {
        return String.join(
                File.pathSeparator,
                target.resolve("classes").toString(),
                target.resolve("test-classes").toString(),
                Files.readString(target.resolve("classpath.txt")).strip());
    }
}
