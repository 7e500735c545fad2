package terrane.cli.importing.history.lines;

import picocli.CommandLine.Option;

import terrane.cli.importing.history.TimeArgument;
import terrane.cli.importing.history.lines.PointReader.Origin;
import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.ImportOptions;
import terrane.cli.importing.run.ImportRun;
import terrane.cli.importing.run.ImportSource;
import terrane.cli.importing.run.InputFile;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.protocol.influx.Precision;
import terrane.query.text.Packing;
import terrane.query.text.TextInput;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// The options for line protocol and InfluxDB.
public final class LineOptions {
    /// InfluxDB's statistics about itself.
    private static final String INTERNAL = "_internal";

    @Option(
            names = "--precision",
            paramLabel = "UNIT",
            description = "of the times in line protocol: ns (default), us, ms, s, m or h")
    private String precision = "ns";

    @Option(
            names = "--default-time",
            paramLabel = "TIME",
            description = "for lines without a time: " + TimeArgument.FORMS)
    private Optional<String> defaultTime = Optional.empty();

    @Option(
            names = "--allow-1970",
            description = "take times in 1970, even if another precision would make them recent")
    private boolean allows1970;

    @Option(
            names = "--conflicts",
            paramLabel = "HOW",
            description =
                    "if a name has several types: refuse (default); split, into a column for each;"
                            + " or widen, which also stores integers among floats if that is exact")
    private ColumnPlan.Conflicts conflicts = ColumnPlan.Conflicts.REFUSE;

    @Option(names = "--skip-bad-lines", description = "leave out and count what is not a point")
    private boolean skipsBadLines;

    @Option(
            names = "--source-db",
            paramLabel = "NAME",
            description = "only this database of InfluxDB; default: all but _internal")
    private Optional<String> sourceDatabase = Optional.empty();

    @Option(
            names = "--retention-policy",
            paramLabel = "NAME",
            description = "only this retention policy; default: each into a database of its own")
    private Optional<String> policy = Optional.empty();

    /// Whether a file is line protocol: by its name, or by its beginning if the name says nothing.
    public static boolean accepts(InputFile input) {
        var file = input.path();
        var name = input.name().toLowerCase(Locale.ROOT);
        name = name.replaceFirst(Packing.EXTENSIONS + "$", "");
        if (name.matches(".*\\.(lp|line|lines|influx)")) {
            return true;
        }
        if (name.matches(".*\\.(csv|tsv|jsonl?|ndjson|parquet|orc)")
                || !Files.isRegularFile(file)) {
            return false;
        }
        try (var packed = Files.newInputStream(file);
                var plain = TextInput.unpacked(packed)) {
            return new PointReader(TextInput.of(name).reader(plain), name).next()
                    instanceof PointReader.Found;
        } catch (IOException | TerraneException e) {
            return false; // The reader of other files reports it.
        }
    }

    public ImportSource source(
            List<InputFile> files, Optional<String> encoding, ImportOptions options) {
        return new ImportSource() {
            @Override
            public String identity() {
                var paths =
                        files.stream()
                                .map(file ->
                                        file.digest()
                                                .orElse(
                                                        file.path()
                                                                .toAbsolutePath()
                                                                .normalize()
                                                                .toString()));
                return "lines %s %s".formatted(paths.toList(), choice());
            }

            @Override
            public List<CountComparison> run(ImportRun run) throws InterruptedException {
                var state = state(run);
                var inputs = files.stream().map(LineOptions::version).toList().toString();
                inputs += List.of(precision, defaultTime, conflicts, encoding).toString();
                if (state.path("sent").asLong(0) == 0) {
                    state.removeAll();
                } else if (!state.path("inputs").asString("").equals(inputs)) {
                    throw run.cannotContinue("the files or the options have changed");
                }
                state.put("inputs", inputs);
                return LineOptions.this.run(run, files, encoding, options.database(), state);
            }
        };
    }

    private static String version(InputFile input) {
        if (input.digest().isPresent()) {
            return input.digest().get();
        }
        var file = input.path();
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (!attributes.isRegularFile()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT, "%s is a folder; name its files", file);
            }
            return attributes.size() + "@" + attributes.lastModifiedTime().toMillis();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    static ObjectNode state(ImportRun run) {
        return run.saved().orElse(null) instanceof ObjectNode saved
                ? saved.deepCopy()
                : JsonMapper.shared().createObjectNode();
    }

    /// Which part of the source is imported.
    String choice() {
        return "db=%s policy=%s".formatted(sourceDatabase.orElse(""), policy.orElse(""));
    }

    /// Says once what it leaves out.
    Predicate<Origin> filter(ImportRun run) {
        var decided = new HashMap<Origin, Boolean>();
        return next ->
                decided.computeIfAbsent(
                        next,
                        origin -> {
                            boolean isWanted =
                                    sourceDatabase
                                                    .map(origin.database()::equals)
                                                    .orElse(!origin.database().equals(INTERNAL))
                                            && policy.map(origin.policy()::equals).orElse(true);
                            if (!isWanted) {
                                run.note(
                                        ("leaving out database '%s', retention policy '%s';"
                                             + " --source-db and --retention-policy choose")
                                                .formatted(origin.database(), origin.policy()));
                            }
                            return isWanted;
                        });
    }

    List<CountComparison> run(
            ImportRun run,
            List<InputFile> files,
            Optional<String> encoding,
            Optional<String> database,
            ObjectNode state)
            throws InterruptedException {
        var nanos = OptionalLong.empty();
        if (defaultTime.isPresent()) {
            // `now` stays that of the first run.
            var time = TimeArgument.parse("--default-time", defaultTime.get(), run.clock().now());
            long given = ChronoUnit.NANOS.between(Instant.EPOCH, time);
            nanos = OptionalLong.of(state.path("default_time").asLong(given));
            state.put("default_time", nanos.getAsLong());
        }
        var times = new PointTimes(Precision.parse(precision), nanos, allows1970);
        var points = new PointFiles(files, encoding.map(TextInput::charset), times, filter(run));
        var rules = new LineImport.Policy(database, conflicts, skipsBadLines);
        return new LineImport(run, points, rules, state).run();
    }
}
