package terrane.cli.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A unit of systemd that runs one role of an unpacked package.
///
/// @param home the folder of the package
/// @param settings those that only this machine has, each as `key=value`
record ServiceUnit(Role role, Path home, List<String> settings) {
    static final String CONFIGURATION = "/etc/terrane/terrane.conf";
    static final String STATE = "/var/lib/terrane";
    static final String USER = "terrane";

    private static final Pattern PLAIN = Pattern.compile("[\\w/.,:;=@+-]+");

    /// What a service can run.
    enum Role {
        UP("whole cluster on one machine", "--data " + STATE + "/up"),
        METASRV("metasrv", "--config " + CONFIGURATION),
        DATANODE("datanode", "--config " + CONFIGURATION),
        FRONTEND("frontend", "--config " + CONFIGURATION);

        private final String description;
        private final String options;

        Role(String description, String options) {
            this.description = description;
            this.options = options;
        }

        String command() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Whether it reads [#CONFIGURATION].
        boolean isConfigured() {
            return this != UP;
        }
    }

    ServiceUnit {
        settings = List.copyOf(settings);
    }

    /// For example `terrane-datanode.service`.
    String name() {
        return "terrane-%s.service".formatted(role.command());
    }

    private String command() {
        var flags = settings.stream().map(each -> " --set " + quote(each));
        return "%s %s %s%s"
                .formatted(
                        quote(home + "/bin/terrane"),
                        role.command(),
                        role.options,
                        flags.collect(Collectors.joining()));
    }

    /// As systemd reads a word of a command: it replaces `%` and `$`.
    private static String quote(String word) {
        if (PLAIN.matcher(word).matches()) {
            return word;
        }
        var escaped = word.replace("\\", "\\\\").replace("\"", "\\\"");
        return "\"%s\"".formatted(escaped.replace("%", "%%").replace("$", "$$"));
    }

    /// Returns the text of the unit.
    ///
    /// At first, systemd ends only the main process (`mixed`), because `up` stops its broker last.
    /// It does not restart after exit code 2, which means that a setting is wrong.
    String text() {
        return """
        # Written by 'terrane service install %1$s'. Change it with 'systemctl edit terrane-%1$s'.
        [Unit]
        Description=Terrane: %2$s
        After=network-online.target
        Wants=network-online.target

        [Service]
        User=%3$s
        ExecStart=%4$s
        StateDirectory=terrane
        WorkingDirectory=%5$s
        Restart=always
        RestartSec=2
        RestartPreventExitStatus=2
        KillMode=mixed
        TimeoutStopSec=60
        LimitNOFILE=65536
        ProtectSystem=strict
        ProtectHome=yes
        PrivateTmp=yes
        PrivateDevices=yes
        NoNewPrivileges=yes
        ProtectKernelTunables=yes
        ProtectKernelModules=yes
        ProtectControlGroups=yes
        RestrictSUIDSGID=yes

        [Install]
        WantedBy=multi-user.target
        """
                .formatted(role.command(), role.description, USER, command(), STATE);
    }
}
