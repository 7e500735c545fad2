package terrane.cli.importing.history.metrics;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.importing.history.SourceLogin;
import terrane.cli.importing.history.SourceServer;
import terrane.cli.importing.history.TimeArgument;
import terrane.cli.importing.run.ImportSource;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.parse.PromParser;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Which server to read, as whom, and which of its samples.
final class SourceOptions {
    @Parameters(paramLabel = "URL", description = "of the source, without /api/v1")
    private String url = "";

    @Option(
            names = "--match",
            paramLabel = "SELECTOR",
            description = "only these series, such as '{job=\"node\"}'; may be repeated")
    private List<String> selectors = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "the first time; default: all history. " + TimeArgument.FORMS)
    private Optional<String> from = Optional.empty();

    @Option(
            names = "--to",
            paramLabel = "TIME",
            description = "only samples before this time; default now")
    private Optional<String> to = Optional.empty();

    @Option(
            names = "--physical-table",
            paramLabel = "NAME",
            description = "where new metrics are stored; default greptime_physical_table")
    private Optional<String> physicalTable = Optional.empty();

    @Mixin private SourceLogin login = new SourceLogin();

    ImportSource source(Function<SourceServer, SampleReader> protocol) {
        List<List<LabelMatcher>> matchers =
                selectors.isEmpty()
                        ? List.of(List.of())
                        : selectors.stream().map(PromParser::selector).toList();
        var selection = new MetricImport.Selection(matchers, from, to, physicalTable);
        return new MetricImport(login.locate(url), protocol, selection);
    }
}
