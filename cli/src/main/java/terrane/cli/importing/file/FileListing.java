package terrane.cli.importing.file;

import terrane.cli.importing.run.InputFile;
import terrane.cli.process.FileErrors;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.file.HiveFolders;
import terrane.query.text.Packing;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// The files that a path stands for, in the order of their names.
///
/// @param passedOver files of a folder whose names say no format
public record FileListing(List<LocalFile> files, List<Path> passedOver) {
    /// @param columns of `--columns`
    /// @throws TerraneException.Rejected if there is no file to read
    static FileListing of(InputFile input, FileOptions options, List<String> columns) {
        var listing = list(input, options, columns);
        if (listing.files.isEmpty()) {
            throw invalid(
                    "%s has no CSV, JSON, Parquet or ORC file%s; --format reads files of any name",
                    input.name(), options.has(FileOption.PATTERN) ? " that matches --pattern" : "");
        }
        return listing;
    }

    /// The files of a folder by the name of the file or folder in it, which is that of a table.
    public static SortedMap<String, List<LocalFile>> byTable(Path folder, FileOptions options) {
        var tables = new TreeMap<String, List<LocalFile>>();
        for (var file : list(InputFile.of(folder), options, List.of()).files) {
            if (!file.name().endsWith(".sql")) {
                var top = folder.resolve(folder.relativize(file.path()).getName(0));
                tables.computeIfAbsent(stem(top), _ -> new ArrayList<>()).add(file);
            }
        }
        return tables;
    }

    /// The name without `.csv.gz` and the like.
    static String stem(Path path) {
        var name = String.valueOf(path.toAbsolutePath().normalize().getFileName());
        return Files.isDirectory(path)
                ? name
                : name.replaceFirst("(?i)(?<=.)(\\.[a-z]+)?(" + Packing.EXTENSIONS + ")?$", "");
    }

    private static FileListing list(InputFile input, FileOptions options, List<String> columns) {
        var path = input.path();
        var listing = new FileListing(new ArrayList<>(), new ArrayList<>());
        try {
            if (!Files.isDirectory(path)) {
                listing.files.add(file(input, options, columns));
                return listing;
            }
            for (var file : filesBelow(path, pattern(options))) {
                if (options.has(FileOption.FORMAT)
                        || options.has(FileOption.PATTERN)
                        || FileFormat.ofFileName(file.toString()).isPresent()) {
                    listing.files.add(file(InputFile.of(file), options, columns));
                } else {
                    listing.passedOver.add(file);
                }
            }
            return listing;
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "cannot read %s: %s".formatted(path, FileErrors.reason(e)),
                    e);
        }
    }

    private static List<Path> filesBelow(Path folder, Predicate<String> pattern)
            throws IOException {
        try (var paths = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            return paths.filter(Files::isRegularFile)
                    .filter(file -> {
                        var below = folder.relativize(file).toString();
                        return HiveFolders.isData(below) && pattern.test(below);
                    })
                    .sorted()
                    .toList();
        }
    }

    private static Predicate<String> pattern(FileOptions options) {
        try {
            return Pattern.compile(options.text(FileOption.PATTERN).orElse("")).asPredicate();
        } catch (PatternSyntaxException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--pattern is no regular expression: " + e.getDescription(),
                    e);
        }
    }

    private static LocalFile file(InputFile input, FileOptions options, List<String> columns)
            throws IOException {
        var path = input.path();
        return new LocalFile(
                input,
                input.digest().orElse(path.toRealPath().toString()),
                Files.size(path),
                HiveFolders.values(input.name()),
                options,
                columns);
    }

    private static TerraneException invalid(String format, Object... arguments) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, arguments);
    }
}
