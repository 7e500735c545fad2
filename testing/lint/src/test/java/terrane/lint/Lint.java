package terrane.lint;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/// Compiles sources with javac's warnings, Error Prone and NullAway. Any finding fails the run.
public final class Lint {
    /// Each compilation takes some hundred megabytes.
    private static final int THREADS_MAX = 4;

    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    private static final List<String> ERROR_PRONE =
            List.of(
                    "-Xep:NullAway:ERROR",
                    "-XepOpt:NullAway:OnlyNullMarked=true",
                    "-XepOpt:NullAway:HandleTestAssertionLibraries=true",
                    "-Xep:AnnotateFormatMethod:OFF",
                    "-Xep:ArrayRecordComponent:OFF",
                    // `@param` lines alone may say all there is to say (docs/style.md).
                    "-Xep:MissingSummary:OFF");

    private static final List<String> OPTIONS =
            List.of(
                    "--release=25",
                    "-proc:none",
                    // serial: Java serializes nothing of ours. classfile, path: about jars.
                    // restricted: native access is granted on the command line.
                    "-Xlint:all,-serial,-processing,-classfile,-path,-options,-restricted",
                    "-XDcompilePolicy=simple",
                    "--should-stop=ifError=FLOW",
                    "-XDaddTypeAnnotationsToSymbol=true",
                    "-Xplugin:ErrorProne " + String.join(" ", ERROR_PRONE));

    private Lint() {}

    /// @param arguments the root of the project, and then the files and folders to check
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        var paths = Arrays.stream(arguments).map(Path::of).toList();
        System.exit(isClean(paths.getFirst(), paths.subList(1, paths.size())) ? 0 : 1);
    }

    /// Prints the findings of each set of sources as soon as it is checked.
    static boolean isClean(Path root, List<Path> wanted)
            throws IOException, InterruptedException, ExecutionException {
        var sets = new ArrayList<SourceSet>();
        var modules = MODULE.matcher(Files.readString(root.resolve("pom.xml")));
        while (modules.find()) {
            var module = root.resolve(modules.group(1));
            sets.addAll(SourceSet.of(module, file -> wanted.stream().anyMatch(file::startsWith)));
        }
        if (sets.isEmpty()) {
            System.err.println("no module has Java sources in " + wanted);
            return false;
        }
        sets.sort(Comparator.comparingInt(set -> -set.files().size()));
        int threads = Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors());
        try (var pool = Executors.newFixedThreadPool(threads)) {
            var results = sets.stream().map(set -> pool.submit(() -> check(root, set))).toList();
            boolean isClean = true;
            for (var result : results) {
                isClean &= result.get();
            }
            return isClean;
        }
    }

    private static boolean check(Path root, SourceSet set) throws IOException {
        var name = root.relativize(set.folder());
        var classes = Files.createDirectories(root.resolve("target/lint").resolve(name));
        var options = new ArrayList<>(OPTIONS);
        options.addAll(List.of("-cp", set.classPath(), "-d", classes.toString()));
        var javac = ToolProvider.getSystemJavaCompiler();
        var findings = new StringWriter();
        try (var files = javac.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
            // Error Prone looks for NullAway only if this path is set. Both come from the class
            // path of this JVM, which so loads and compiles them once.
            files.setLocationFromPaths(StandardLocation.ANNOTATION_PROCESSOR_PATH, List.of());
            files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
            var sources = files.getJavaFileObjectsFromPaths(set.files());
            // With -Werror, javac would stop at the first file that has a warning.
            boolean isClean =
                    javac.getTask(findings, files, null, options, null, sources).call()
                            && findings.toString().isEmpty();
            var verdict = isClean ? "clean" : "FAILED";
            System.out.printf("%s%s: %s, %d files%n", findings, name, verdict, set.files().size());
            return isClean;
        }
    }
}
