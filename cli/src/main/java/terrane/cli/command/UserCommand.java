package terrane.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.client.SqlClient;
import terrane.cli.output.OutputOptions;
import terrane.cli.process.ExitCode;
import terrane.cli.process.PasswordReader;
import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.query.text.TextInput;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/// `terrane user`.
@Command(
        name = "user",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Manages users. As soon as there is one, everybody must log in.",
            "%nPrivileges are given with SQL, for example: terrane sql -e 'GRANT READ ON TABLE cpu"
                    + " TO ann'"
        },
        footer = {"", ExitCode.HELP})
public final class UserCommand {
    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Lists users and roles.",
            footer = {"", ExitCode.HELP})
    int list(@Mixin FrontendOptions options) throws InterruptedException {
        try (var client = options.open()) {
            var rows = client.query("SHOW USERS");
            options.print(rows);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = {
                "Creates a user, and asks for the password or reads it from standard input.",
                "%nThe first user of a cluster gets every privilege, all others get none."
            },
            footer = {"", ExitCode.HELP})
    int create(
            @Mixin FrontendOptions options,
            @Parameters(paramLabel = "NAME", description = "the name of the user") String name,
            @Option(
                            names = "--new-password-file",
                            paramLabel = "FILE",
                            description = "a file with the new password in its first line")
                    Optional<Path> file)
            throws InterruptedException {
        try (var client = options.open()) {
            boolean isFirst = client.query("SHOW USERS").rows().isEmpty();
            run(client, "CREATE USER %s PASSWORD %s", name, newPassword(file));
            options.print(
                    OutputOptions.object().put("created", name).put("is_first", isFirst),
                    isFirst
                            ? name
                                    + " is the first user and has every privilege; from now on"
                                    + " everybody must log in"
                            : "created user %s; next: GRANT READ, WRITE ON DATABASE public TO %s"
                                    .formatted(name, AccessScope.quoted(name)));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "password",
            mixinStandardHelpOptions = true,
            description = "Changes a user's password, and ends the user's logins in the console.",
            footer = {"", ExitCode.HELP})
    int password(
            @Mixin FrontendOptions options,
            @Parameters(paramLabel = "NAME", description = "the name of the user") String name,
            @Option(
                            names = "--new-password-file",
                            paramLabel = "FILE",
                            description = "a file with the new password in its first line")
                    Optional<Path> file)
            throws InterruptedException {
        try (var client = options.open()) {
            run(client, "ALTER USER %s PASSWORD %s", name, newPassword(file));
            options.print(
                    OutputOptions.object().put("changed", name), name + " has a new password");
        }
        return ExitCode.OK;
    }

    private static Secret newPassword(Optional<Path> file) {
        return file.map(PasswordReader::fromFile)
                .orElseGet(() -> PasswordReader.ask("new password: "));
    }

    private static void run(SqlClient client, String statement, String user, Secret password)
            throws InterruptedException {
        var quoted = Quoting.text(password.value());
        client.run(statement.formatted(AccessScope.quoted(user), quoted), "public");
    }

    @Command(
            name = "drop",
            mixinStandardHelpOptions = true,
            description = "Drops a user or a role. Its tokens and logins end at once.",
            footer = {"", ExitCode.HELP})
    int drop(
            @Mixin FrontendOptions options,
            @Parameters(paramLabel = "NAME", description = "the name of the user") String name,
            @Option(names = "--dry-run", description = "only show what the user may do")
                    boolean dryRun)
            throws InterruptedException {
        try (var client = options.open()) {
            if (dryRun) {
                options.print(client.query("SHOW GRANTS FOR " + AccessScope.quoted(name)));
                return ExitCode.OK;
            }
            client.run("DROP USER " + AccessScope.quoted(name), "public");
            options.print(OutputOptions.object().put("dropped", name), "dropped user " + name);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description = {
                "Creates the users of a file that GreptimeDB's static_user_provider reads.",
                "%nTheir passwords stay the same. A user with the mode rw may read, write and"
                        + " define all tables, with ro read, with wo write and define."
            },
            footer = {"", ExitCode.HELP})
    int importUsers(
            @Mixin FrontendOptions options,
            @Parameters(paramLabel = "FILE", description = "lines name:mode=password") Path file)
            throws InterruptedException {
        var statements = GreptimeUserFile.statements(text(file));
        try (var client = options.open()) {
            if (client.query("SHOW USERS").rows().isEmpty()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "the cluster has no users yet, and its first one gets every privilege;"
                                + " create an administrator before the others: terrane user create"
                                + " admin");
            }
            for (var statement : statements) {
                client.run(statement, "public");
            }
        }
        int users = statements.size() / 2;
        options.print(OutputOptions.object().put("imported", users), "imported users: " + users);
        return ExitCode.OK;
    }

    private static String text(Path file) {
        try {
            return TextInput.read(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the file with users " + file, e);
        }
    }
}
