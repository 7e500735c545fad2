package terrane.cli.command;

import picocli.CommandLine.Mixin;

import terrane.cli.client.SqlClient;
import terrane.cli.output.OutputOptions;

/// Options of commands that ask a frontend.
public final class FrontendOptions extends OutputOptions {
    @Mixin private SqlClientOptions client = new SqlClientOptions();

    public SqlClient open() {
        return client.open();
    }
}
