package terrane.cli.command;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.client.ClientSecurity;
import terrane.cli.client.SqlClient;
import terrane.core.Address;

/// Which frontend a command asks, and as whom.
public final class SqlClientOptions {
    @Option(
            names = "--frontend",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:4000",
            description = "the HTTP address of a frontend; default ${DEFAULT-VALUE}")
    private String frontend = "";

    @Mixin private ConnectionOptions connection = new ConnectionOptions();

    public SqlClient open() {
        return new SqlClient(address(), security());
    }

    public Address address() {
        return Address.parse("--frontend", frontend);
    }

    /// May ask for a password.
    public ClientSecurity security() {
        return connection.security();
    }
}
