package terrane.cli.importing.history.metrics;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import terrane.cli.importing.run.ImportOptions;

import java.util.concurrent.Callable;

/// `terrane import prometheus`.
@Command(
        name = "prometheus",
        mixinStandardHelpOptions = true,
        description = "Copies the samples of a running Prometheus, by remote read.",
        footer = {"", ImportOptions.EXIT_CODES})
public final class PrometheusCommand implements Callable<Integer> {
    @Mixin private SourceOptions source = new SourceOptions();
    @Mixin private ImportOptions options = new ImportOptions();

    @Override
    public Integer call() throws InterruptedException {
        return options.run(source.source(RemoteReadClient::new));
    }
}
