package terrane.cli.importing.history.metrics;

import terrane.cli.importing.history.SourceServer;
import terrane.cli.importing.history.TargetDatabases;
import terrane.cli.importing.history.TimeArgument;
import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.CountComparison.Reason;
import terrane.cli.importing.run.ImportRun;
import terrane.cli.importing.run.ImportSource;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.query.promql.LabelMatcher;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/// Copies the history of a server, then reads it back from Terrane and compares the counts. It
/// saves the range of time, how far it has come, and what Terrane had in that range before.
final class MetricImport implements ImportSource {
    /// How exactly the beginning of the history is looked for.
    private static final long SEARCH_MILLIS = Duration.ofDays(1).toMillis();

    /// VictoriaMetrics ignores the range of a look-up that touches the first day of 1970.
    private static final String BEGINNING = "1970-01-03";

    /// @param selectors at least one; an empty one matches every series
    record Selection(
            List<List<LabelMatcher>> selectors,
            Optional<String> from,
            Optional<String> to,
            Optional<String> physicalTable) {}

    private final SourceServer.Location location;
    private final Function<SourceServer, SampleReader> protocol;
    private final Selection selection;

    /// All samples before this time are sent.
    private long reachedMillis;

    MetricImport(
            SourceServer.Location location,
            Function<SourceServer, SampleReader> protocol,
            Selection selection) {
        this.location = location;
        this.protocol = protocol;
        this.selection = selection;
    }

    @Override
    public String identity() {
        return "metrics %s %s %s from=%s to=%s"
                .formatted(
                        location.root(),
                        location.parameters(),
                        selection.selectors(),
                        selection.from().orElse(""),
                        selection.to().orElse(""));
    }

    @Override
    public List<CountComparison> run(ImportRun run) throws InterruptedException {
        var source = new SourceServer(location, run.clock(), run::note);
        var state = begin(run, source);
        var range = new TimeRange(state.path("from").asLong(), state.path("to").asLong());
        long next = run.isDryRun() ? range.from() : state.path("next").asLong();
        var span = "from %s until %s".formatted(time(range.from()), time(range.to() + 1));
        run.plan("copy the samples %s into the database %s".formatted(span, run.database()));
        run.note("reading %s %s".formatted(source.root(), span));
        try (var theirs = new SampleTally();
                var ours = new SampleTally()) {
            if (next > range.from()) {
                run.note("an earlier run has sent the samples before " + time(next));
            }
            copy(run, source, new TimeRange(next, range.to()), theirs, state);
            if (next > range.from()) {
                run.note("counting in the source what the earlier run has sent");
                scan(source, theirs, SliceReceiver.Output.NONE)
                        .read(new TimeRange(range.from(), next - 1), _ -> {});
            }
            if (theirs.metrics().isEmpty()) {
                throw nothingFound();
            }
            if (!run.isDryRun()) {
                run.note("reading the samples back, to compare the counts");
                var metrics = theirs.metrics();
                countInTerrane(run, _ -> metrics, theirs.windows(), ours);
            }
            return compare(run, theirs, ours, state.path("before"));
        }
    }

    /// Returns the state of an interrupted import, or else a first one.
    private ObjectNode begin(ImportRun run, SourceServer source) throws InterruptedException {
        var now = run.clock().now();
        long to = TimeArgument.parse("--to", selection.to().orElse("now"), now).toEpochMilli() - 1;
        long from =
                TimeArgument.parse("--from", selection.from().orElse(BEGINNING), now)
                        .toEpochMilli();
        if (from > to) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--from must lie before --to: from=%s to=%s",
                    time(from),
                    time(to + 1));
        }
        if (run.saved().orElse(null) instanceof ObjectNode saved) {
            if (saved.path("next").asLong() <= saved.path("to").asLong()) {
                return saved;
            }
            run.note("the earlier import was complete; sending the range again, as it is now");
        }
        var range =
                new TimeRange(
                        oldest(source, new TimeRange(from, to)).orElseThrow(this::nothingFound),
                        to);
        var state = JsonMapper.shared().createObjectNode();
        state.put("from", range.from()).put("to", range.to()).put("next", range.from());
        var before = state.putObject("before");
        if (TargetDatabases.provide(run, run.database()) && !run.isDryRun()) {
            try (var tally = new SampleTally()) {
                countInTerrane(run, new MetricLookup(source)::metrics, List.of(range), tally);
                for (var metric : tally.metrics()) {
                    before.putArray(metric).add(tally.series(metric)).add(tally.of(metric).samples);
                }
            }
        }
        run.save(state);
        return state;
    }

    private TerraneException nothingFound() {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s has no such samples; check --match, --from and --to",
                location.root());
    }

    /// Finds a time that is at most a day before the server's first sample or block in the range.
    private static OptionalLong oldest(SourceServer source, TimeRange millis)
            throws InterruptedException {
        if (!new MetricLookup(source).mayHaveSamples(millis)) {
            return OptionalLong.empty();
        }
        // Halving finds the beginning at once if the server heeds long ranges.
        long start = millis.from();
        for (long step = (millis.to() - start) / 2; step > SEARCH_MILLIS; step /= 2) {
            if (!new MetricLookup(source).mayHaveSamples(new TimeRange(start, start + step - 1))) {
                start += step;
            }
        }
        for (var part : lookUpRanges(new TimeRange(start, millis.to()))) {
            if (!new MetricLookup(source).mayHaveSamples(part)) {
                continue;
            }
            long from = part.from();
            while (from + SEARCH_MILLIS <= part.to()
                    && !new MetricLookup(source)
                            .mayHaveSamples(new TimeRange(from, from + SEARCH_MILLIS - 1))) {
                from += SEARCH_MILLIS;
            }
            return OptionalLong.of(from);
        }
        return OptionalLong.empty();
    }

    private static List<TimeRange> lookUpRanges(TimeRange millis) {
        var parts = new ArrayList<TimeRange>();
        for (long from = millis.from();
                from <= millis.to();
                from += MetricLookup.RANGE_MILLIS_MAX) {
            parts.add(
                    new TimeRange(
                            from, Math.min(millis.to(), from + MetricLookup.RANGE_MILLIS_MAX - 1)));
        }
        return parts;
    }

    private HistoryScan scan(SourceServer source, SampleTally tally, SliceReceiver.Output output) {
        var reader = protocol.apply(source);
        return new HistoryScan(
                source,
                reader,
                new MetricLookup(source)::metrics,
                selection.selectors(),
                tally,
                output);
    }

    private void copy(
            ImportRun run, SourceServer source, TimeRange rest, SampleTally tally, ObjectNode state)
            throws InterruptedException {
        long from = state.path("from").asLong();
        var parameters =
                parameter("db", run.database())
                        + selection
                                .physicalTable()
                                .map(name -> "&" + parameter("physical_table", name))
                                .orElse("");
        reachedMillis = rest.from();
        var sender =
                new RemoteWriteSender(
                        run,
                        parameters,
                        samples -> run.progress(reachedMillis - from, rest.to() - from, samples));
        scan(source, tally, sender)
                .read(
                        rest,
                        millis -> {
                            reachedMillis = millis;
                            sender.flush();
                            run.save(state.put("next", millis));
                        });
    }

    /// Remote read sees every label and stale marker, and takes the same selectors as the source.
    private void countInTerrane(
            ImportRun run, HistoryScan.MetricNames names, List<TimeRange> ranges, SampleTally tally)
            throws InterruptedException {
        var scheme = run.security().tls().isPresent() ? "https://" : "http://";
        var terrane =
                new SourceServer(
                        new SourceServer.Location(
                                scheme + run.frontendAddress() + "/v1/prometheus",
                                parameter("db", run.database()),
                                run.security(),
                                "the comparison of the counts needs the privilege READ"),
                        run.clock(),
                        run::note);
        var present = new MetricLookup(terrane).metrics(ranges.getFirst());
        var scan =
                new HistoryScan(
                        terrane,
                        new RemoteReadClient(terrane),
                        millis -> names.in(millis).stream().filter(present::contains).toList(),
                        selection.selectors(),
                        tally,
                        SliceReceiver.Output.NONE);
        for (var range : present.isEmpty() ? List.<TimeRange>of() : ranges) {
            scan.read(range, _ -> {});
        }
    }

    private static List<CountComparison> compare(
            ImportRun run, SampleTally theirs, SampleTally ours, JsonNode before) {
        var all = new ArrayList<CountComparison>();
        for (var metric : theirs.metrics()) {
            var name = run.database() + "." + metric;
            var counts = theirs.of(metric);
            long series = theirs.series(metric);
            long found = ours.series(metric);
            var older = TargetDatabases.older(found - series, before.path(metric).path(0));
            all.add(new CountComparison(name, "series", series, found, List.of(older)));
            long stored = ours.of(metric).samples;
            long surplus = stored - (counts.samples - counts.repeats);
            var reasons =
                    List.of(
                            new Reason(-counts.repeats, "repeat the time of another sample"),
                            TargetDatabases.older(surplus, before.path(metric).path(1)));
            all.add(new CountComparison(name, "samples", counts.samples, stored, reasons));
        }
        return all;
    }

    private static String parameter(String name, String value) {
        return name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis);
    }
}
