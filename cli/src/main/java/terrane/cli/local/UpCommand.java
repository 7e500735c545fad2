package terrane.cli.local;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.cli.process.ShutdownHandler;
import terrane.cli.process.ThreadDeathHandler;

import java.util.List;
import java.util.concurrent.Callable;

/// `terrane up`.
@Command(
        name = "up",
        mixinStandardHelpOptions = true,
        description = {
            "Runs a whole cluster on this machine: a Kafka broker, metasrvs, datanodes, a frontend,"
                    + " and shared storage in a folder. It listens on 127.0.0.1 only.",
            "%nStop it with Ctrl-C or SIGTERM. The next 'terrane up' with the same folder continues"
                    + " with its data."
        },
        footer = {"", ExitCode.HELP})
public final class UpCommand implements Callable<Integer> {
    private final ShutdownHandler shutdownHandler;

    @Mixin private ClusterOptions options = new ClusterOptions();

    public UpCommand(ShutdownHandler shutdownHandler) {
        this.shutdownHandler = shutdownHandler;
    }

    @Override
    public Integer call() throws InterruptedException {
        ThreadDeathHandler.install(shutdownHandler);
        var screen = Screen.standard();
        var folder = options.folder();
        if (options.withParent()) {
            shutdownHandler.endWithParent(System.in);
        }
        screen.line("starting a cluster in %s ...".formatted(folder));
        try (var cluster = LocalCluster.start(options.plan(folder), screen::line)) {
            cluster.describe().forEach(screen::line);
            examples(cluster.shape()).forEach(screen::line);
            screen.line("ready");
            cluster.warmUp();
            shutdownHandler.await();
            screen.line("stopping ...");
        } catch (InterruptedException | RuntimeException e) {
            if (!shutdownHandler.isRequested()) {
                throw e;
            }
        }
        screen.line("stopped; all data is in " + folder);
        return ExitCode.OK;
    }

    /// Returns commands to try with a new cluster.
    private static List<String> examples(ClusterShape shape) {
        var frontend = shape.frontendHttp();
        var option = shape.portOffset() == 0 ? "" : " --frontend " + frontend;
        return List.of(
                shape.canBrowsersOpenConsole()
                        ? "open http://%s/ in a browser, or try:".formatted(frontend)
                        : ("browsers refuse port %d: for the console, forward another port"
                                        + " to it, or start a new cluster with another"
                                        + " --port-offset. Try:")
                                .formatted(frontend.port()),
                "  curl -d 'cpu,host=a usage=0.5' 'http://%s/v1/influxdb/write?db=public'"
                        .formatted(frontend),
                "  curl http://%s/v1/sql --data-urlencode 'sql=SELECT * FROM cpu'"
                        .formatted(frontend),
                "  psql -h %s -p %d -d public"
                        .formatted(
                                shape.frontendPostgres().host(), shape.frontendPostgres().port()),
                "  mysql -h %s -P %d"
                        .formatted(shape.frontendMySql().host(), shape.frontendMySql().port()),
                "  curl 'http://%s/admin/route?table=cpu'".formatted(shape.metasrvHttp(0)),
                "  terrane sql" + option,
                "  terrane region list%s; terrane region migrate --help".formatted(option));
    }
}
