package terrane.cli.service;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.config.Settings;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// `terrane service install`.
@Command(
        name = "install",
        mixinStandardHelpOptions = true,
        description = {
            "Writes and enables a unit of systemd that runs a role of Terrane as the user"
                    + " 'terrane'. Run it as root, from an unpacked package.",
            "%nIt creates the user, and an example of "
                    + ServiceUnit.CONFIGURATION
                    + " unless the file exists. It does not start the service."
        },
        footer = {"", ExitCode.HELP})
final class ServiceInstall implements Callable<Integer> {
    /// Exists if systemd has started this machine, and not in a container or a `chroot`.
    private static final Path RUNNING_SYSTEMD = Path.of("/run/systemd/system");

    @Parameters(
            paramLabel = "ROLE",
            description = "one of ${COMPLETION-CANDIDATES}; UP is a whole cluster on this machine")
    private ServiceUnit.Role role = ServiceUnit.Role.UP;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "a setting that only this machine has, for example datanode.id=2; may be given"
                            + " several times. Every user can read it: write secrets into the"
                            + " configuration file instead")
    private List<String> settings = new ArrayList<>();

    @Option(names = "--print", description = "print the unit, and change nothing")
    private boolean printOnly;

    @Option(
            names = "--root",
            paramLabel = "DIR",
            description =
                    "install into the system below this folder, to prepare the disk of another"
                            + " machine; Terrane must be there under the same path as here")
    private Path root = Path.of("/");

    @Override
    public Integer call() throws InterruptedException {
        Settings.load(List.of(), Map.of(), settings); // refuses unknown settings
        var home = home(Path.of(System.getProperty("java.home")));
        var unit = new ServiceUnit(role, home, settings);
        if (printOnly) {
            System.out.print(unit.text());
            return ExitCode.OK;
        }
        install(unit);
        if (role.isConfigured()) {
            System.out.println("Now edit " + ServiceUnit.CONFIGURATION + ". Then start it with:");
        } else {
            System.out.println("Start it with:");
        }
        System.out.println("  systemctl start " + unit.name());
        return ExitCode.OK;
    }

    /// Returns the folder of the package that this Java belongs to.
    ///
    /// @throws TerraneException.Rejected if there is none, or a service could not read it
    static Path home(Path javaHome) {
        var home = javaHome.toAbsolutePath().getParent();
        if (home == null || !Files.isExecutable(home.resolve("bin/terrane"))) {
            throw rejected(
                    "a service needs a package of Terrane, which brings its own Java; make one with"
                            + " bin/package, unpack it in /opt, and run its bin/terrane");
        }
        if (home.startsWith("/home") || home.startsWith("/root")) {
            throw rejected(
                    "a service cannot read %s; move the folder to /opt, and run its bin/terrane",
                    home);
        }
        return home;
    }

    private void install(ServiceUnit unit) throws InterruptedException {
        var user = "u %s - Terrane %s\n".formatted(ServiceUnit.USER, ServiceUnit.STATE);
        run(user, "systemd-sysusers", "--root=" + root, "-");
        if (role.isConfigured()) {
            copyExample(unit.home().resolve("etc/terrane.conf"));
        }
        var file = root.resolve("etc/systemd/system").resolve(unit.name());
        try {
            Files.writeString(file, unit.text());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        System.out.println("wrote " + file);
        run("", "systemctl", "--root=" + root, "enable", unit.name());
        if (root.getNameCount() == 0 && Files.isDirectory(RUNNING_SYSTEMD)) {
            run("", "systemctl", "daemon-reload");
        }
    }

    /// Copies the file only if there is none. The service can read it, other users cannot, because
    /// it may contain passwords.
    private void copyExample(Path example) throws InterruptedException {
        var rules =
                "d %s 0755 root root\nC %s 0640 root %s - %s\n"
                        .formatted(
                                Path.of(ServiceUnit.CONFIGURATION).getParent(),
                                ServiceUnit.CONFIGURATION,
                                ServiceUnit.USER,
                                example);
        run(rules, "systemd-tmpfiles", "--root=" + root, "--create", "-");
    }

    private static void run(String input, String... command) throws InterruptedException {
        int status;
        try {
            var process =
                    new ProcessBuilder(command)
                            .inheritIO()
                            .redirectInput(ProcessBuilder.Redirect.PIPE)
                            .start();
            try (var out = process.outputWriter(StandardCharsets.UTF_8)) {
                out.write(input);
            }
            status = process.waitFor();
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED,
                    ("cannot run %s, which is a part of systemd; with another service manager, have"
                                    + " it run the command that --print shows after ExecStart=")
                            .formatted(command[0]),
                    e);
        }
        if (status != 0) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "%s failed: status=%d; run this command as root (sudo), and see what it printed"
                            + " above",
                    command[0],
                    status);
        }
    }

    private static TerraneException.Rejected rejected(String format, Object... values) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, values);
    }
}
