package terrane.cli.command;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.client.AdminClient;
import terrane.cli.output.OutputOptions;
import terrane.core.Address;
import terrane.core.time.Clock;

import java.util.ArrayList;
import java.util.List;

/// Options of commands that call the admin API.
public final class MetasrvOptions extends OutputOptions {
    @Option(
            names = "--metasrv",
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "127.0.0.1:3002,127.0.0.1:3012,127.0.0.1:3022",
            description =
                    "HTTP addresses of the cluster's metasrvs, of which one must be up; default"
                            + " ${DEFAULT-VALUE}")
    private List<String> metasrvs = new ArrayList<>();

    @Mixin private ConnectionOptions connection = new ConnectionOptions();

    public AdminClient open(Clock clock) {
        return new AdminClient(
                metasrvs.stream().map(text -> Address.parse("--metasrv", text)).toList(),
                connection.security(),
                clock);
    }
}
