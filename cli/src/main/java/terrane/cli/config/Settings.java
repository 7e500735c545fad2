package terrane.cli.config;

import terrane.cli.process.FileErrors;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.IntegerParser;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.core.access.Protection;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.lease.PhiAccrualFailureDetector;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.datanode.AckMode;
import terrane.datanode.write.NumberedTables;
import terrane.engine.wal.KafkaWalConfig;
import terrane.metasrv.LeaseConfig;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.query.text.TextInput;
import terrane.wire.tls.ClusterTls;
import terrane.wire.tls.NodeTls;

import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The values of all settings, from defaults, files, the environment and flags.
public final class Settings {
    private static final String KAFKA = "kafka.";
    private static final String KAFKA_VARIABLE = "TERRANE_KAFKA_";
    private static final Pattern HOST_NAME = Pattern.compile("\\.?[\\w-]+(\\.[\\w-]+)*");

    /// With less for each of its threads, DuckDB runs out of memory where it would have spilled.
    private static final long THREAD_BYTES = 128L << 20;

    private static final Pattern PERCENTAGE = Pattern.compile("([1-9]\\d?)\\s*%");
    private static final Pattern SIZE = Pattern.compile("(\\d+)\\s*(B|KiB|MiB|GiB|TiB)?");

    /// Durations for which zero means not to wait.
    private static final Set<SettingKey> MAY_BE_ZERO =
            Set.of(SettingKey.DROP_KEEP, SettingKey.FRONTEND_DRAIN);

    private final Map<SettingKey, String> values;
    private final Map<String, String> kafka;

    private Settings(Map<SettingKey, String> values, Map<String, String> kafka) {
        this.values = new EnumMap<>(values);
        this.kafka = new TreeMap<>(kafka);
    }

    /// @param files with lines `key = value`; the last one wins
    /// @param environment all variables; those that do not start with `TERRANE_` are ignored
    /// @param flags each as `key=value`
    /// @throws TerraneException.Rejected if a setting is not known
    public static Settings load(
            List<Path> files, Map<String, String> environment, List<String> flags) {
        var given = new TreeMap<String, String>();
        files.forEach(path -> given.putAll(read(path)));
        given.putAll(fromEnvironment(environment));
        for (var flag : flags) {
            int equals = flag.indexOf('=');
            if (equals < 1) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "not a setting: '%s' (example: --set datanode.id=1)",
                        flag);
            }
            given.put(flag.substring(0, equals).strip(), flag.substring(equals + 1).strip());
        }
        return of(given);
    }

    private static Map<String, String> fromEnvironment(Map<String, String> environment) {
        var given = new TreeMap<String, String>();
        environment.forEach((variable, value) -> {
            if (variable.startsWith(KAFKA_VARIABLE)) {
                var rest = variable.substring(KAFKA_VARIABLE.length());
                given.put(KAFKA + rest.toLowerCase(Locale.ROOT).replace('_', '.'), value);
            }
        });
        for (var setting : SettingKey.values()) {
            var value = environment.get(setting.variable());
            if (value != null) {
                given.put(setting.key(), value);
            }
        }
        return given;
    }

    public static Settings defaults() {
        return of(Map.of());
    }

    /// @throws TerraneException.Rejected if a key is not known
    public static Settings of(Map<String, String> given) {
        var values = new EnumMap<SettingKey, String>(SettingKey.class);
        var kafka = new TreeMap<String, String>();
        for (var setting : SettingKey.values()) {
            values.put(setting, setting.fallback());
        }
        given.forEach((key, value) -> {
            var setting =
                    Arrays.stream(SettingKey.values()).filter(s -> s.key().equals(key)).findFirst();
            if (setting.isPresent()) {
                values.put(setting.get(), value);
            } else if (key.startsWith(KAFKA)) {
                kafka.put(key.substring(KAFKA.length()), value);
            } else {
                throw unknown(key);
            }
        });
        return new Settings(values, kafka);
    }

    private static TerraneException.Rejected unknown(String key) {
        var group = key.substring(0, Math.max(0, key.indexOf('.')));
        var similar = SettingKey.of(group).stream().map(SettingKey::key).toList();
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "unknown setting: '%s'%s",
                key,
                similar.isEmpty() ? "" : " (available: " + String.join(", ", similar) + ")");
    }

    private static Map<String, String> read(Path file) {
        var properties = new Properties();
        try (var in = new StringReader(TextInput.read(file))) {
            properties.load(in);
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "cannot read the configuration file %s: %s"
                            .formatted(file, FileErrors.reason(e)),
                    e);
        } catch (IllegalArgumentException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "malformed configuration file %s: %s; a backslash is written twice"
                            .formatted(file, e.getMessage()),
                    e);
        }
        var values = new TreeMap<String, String>();
        properties.stringPropertyNames().forEach(k -> values.put(k, properties.getProperty(k)));
        return values;
    }

    /// @throws TerraneException.Rejected if the value stands in a file that cannot be read
    public String text(SettingKey setting) {
        return resolved(setting.key(), values.getOrDefault(setting, setting.fallback()).strip());
    }

    /// Replaces `@/path/to/file` by the content of the file.
    private static String resolved(String key, String value) {
        if (!value.startsWith("@")) {
            return value;
        }
        var file = Path.of(value.substring(1));
        try {
            return TextInput.read(file).strip();
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "cannot read the file that %s names: %s: %s"
                            .formatted(key, file, FileErrors.reason(e)),
                    e);
        }
    }

    /// Empty if the setting is.
    public Optional<Secret> secret(SettingKey setting) {
        return Optional.of(text(setting)).filter(text -> !text.isEmpty()).map(Secret::new);
    }

    /// Returns what a node needs to speak HTTPS; empty if it speaks HTTP.
    public Optional<NodeTls> tls(Clock clock) {
        if (text(SettingKey.TLS_CERTIFICATE).isEmpty() && text(SettingKey.TLS_KEY).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                NodeTls.of(folder(SettingKey.TLS_CERTIFICATE), folder(SettingKey.TLS_KEY), clock));
    }

    /// Returns by what this node and the others recognize each other; empty if they do not.
    public Optional<ClusterTls> clusterTls(Clock clock) {
        boolean isOff =
                SettingKey.of("tls.nodes").stream().allMatch(setting -> text(setting).isEmpty());
        return isOff
                ? Optional.empty()
                : Optional.of(
                        ClusterTls.of(
                                folder(SettingKey.TLS_NODES_CERTIFICATE),
                                folder(SettingKey.TLS_NODES_KEY),
                                folder(SettingKey.TLS_NODES_AUTHORITY),
                                clock));
    }

    /// Returns how a node that listens there treats clients while there are no users.
    public Protection protection(Address bind) {
        return switch (required(SettingKey.SECURITY).toLowerCase(Locale.ROOT)) {
            case "users" -> Protection.of(bind);
            case "none" -> Protection.NONE;
            default -> throw malformed(SettingKey.SECURITY, "users or none");
        };
    }

    /// @throws TerraneException.Rejected if it is empty
    public String required(SettingKey setting) {
        var value = text(setting);
        if (value.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "setting is missing: %s (%s); give it with --set %s=…, in --config, or as %s",
                    setting.key(),
                    setting.description(),
                    setting.key(),
                    setting.variable());
        }
        return value;
    }

    public Path folder(SettingKey setting) {
        return Path.of(required(setting)).toAbsolutePath();
    }

    public Address address(SettingKey setting) {
        return Address.parse(setting.key(), required(setting));
    }

    /// Returns the address in `setting`, or that in `other` if `setting` is empty.
    public Address addressOr(SettingKey setting, SettingKey other) {
        return text(setting).isEmpty() ? address(other) : address(setting);
    }

    /// Returns the URL of an HTTP service; empty if the setting is empty.
    public Optional<URI> url(SettingKey setting) {
        return Optional.of(text(setting))
                .filter(text -> !text.isEmpty())
                .map(text -> url(setting, text));
    }

    /// With commas between them.
    public List<URI> urls(SettingKey setting) {
        return Stream.of(text(setting).split(",", -1))
                .filter(text -> !text.isBlank())
                .map(text -> url(setting, text.strip()))
                .toList();
    }

    private URI url(SettingKey setting, String text) {
        try {
            var url = new URI(text);
            var scheme = url.getScheme();
            if (url.getHost() != null && ("http".equals(scheme) || "https".equals(scheme))) {
                return url;
            }
        } catch (URISyntaxException e) {
            // Refused below, with an example.
        }
        throw malformed(setting, "a URL, for example http://minio:9000");
    }

    public Duration duration(SettingKey setting) {
        return MAY_BE_ZERO.contains(setting)
                ? Durations.parseOrZero(setting.key(), required(setting))
                : Durations.parse(setting.key(), required(setting));
    }

    public int number(SettingKey setting) {
        return (int)
                IntegerParser.parse(
                        setting.key(), required(setting), Integer.MAX_VALUE, setting.fallback());
    }

    /// Of a DuckDB that has so much memory.
    public int threads(SettingKey setting, long memoryBytes, int processors) {
        return required(setting).equalsIgnoreCase("auto")
                ? Math.clamp(memoryBytes / THREAD_BYTES, 2, Math.max(2, processors))
                : (int)
                        IntegerParser.parse(
                                setting.key(), required(setting), Integer.MAX_VALUE, "4, or auto");
    }

    /// In bytes.
    ///
    /// @param wholeBytes of which the setting may be a percentage
    public long size(SettingKey setting, long wholeBytes) {
        var percentage = PERCENTAGE.matcher(required(setting));
        return percentage.matches()
                ? wholeBytes / 100 * Integer.parseInt(percentage.group(1))
                : size(setting);
    }

    public boolean flag(SettingKey setting) {
        return switch (required(setting).toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw malformed(setting, "true or false");
        };
    }

    public AckMode ack() {
        return switch (required(SettingKey.DATANODE_ACK).toLowerCase(Locale.ROOT)) {
            case "lease" -> AckMode.LEASE;
            case "readback" -> AckMode.READBACK;
            default -> throw malformed(SettingKey.DATANODE_ACK, "lease or readback");
        };
    }

    public NumberedTables numberedTables() {
        var key = SettingKey.DATANODE_WAL_SERIES_NUMBERS;
        return switch (required(key).toLowerCase(Locale.ROOT)) {
            case "metrics" -> NumberedTables.METRICS;
            case "all" -> NumberedTables.ALL;
            case "none" -> NumberedTables.NONE;
            default -> throw malformed(key, "metrics, all or none");
        };
    }

    /// In bytes.
    public long size(SettingKey setting) {
        var matcher = SIZE.matcher(required(setting));
        if (!matcher.matches()) {
            throw malformed(setting, "a size, for example 64MiB");
        }
        int shift =
                switch (matcher.group(2) == null ? "B" : matcher.group(2)) {
                    case "KiB" -> 10;
                    case "MiB" -> 20;
                    case "GiB" -> 30;
                    case "TiB" -> 40;
                    default -> 0;
                };
        long most = Long.MAX_VALUE >> shift;
        return IntegerParser.parse(setting.key(), matcher.group(1), most, setting.fallback())
                << shift;
    }

    private TerraneException.Rejected malformed(SettingKey setting, String expected) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s is malformed: %s (expected %s)",
                setting.key(),
                setting.isSecret()
                        ? new Secret("").toString()
                        : TerraneException.quoted(text(setting)),
                expected);
    }

    /// Returns the settings of the Kafka client, except its servers.
    public Map<String, String> kafkaClient() {
        var client = new TreeMap<String, String>();
        kafka.forEach((key, value) -> client.put(key, resolved(KAFKA + key, value.strip())));
        return client;
    }

    /// Returns how long a lease lasts.
    ///
    /// @throws TerraneException.Rejected if it is not shorter than an append can take: a leader
    ///   must lose its lease before it gives up an append
    public Duration lease() {
        var lease = duration(SettingKey.LEASE);
        if (lease.compareTo(KafkaWalConfig.DELIVERY_TIMEOUT) >= 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s=%s is too long: it must be below %s, for which an append to Kafka is tried"
                            + " (example: %s=%s)",
                    SettingKey.LEASE.key(),
                    Durations.format(lease),
                    Durations.format(KafkaWalConfig.DELIVERY_TIMEOUT),
                    SettingKey.LEASE.key(),
                    SettingKey.LEASE.fallback());
        }
        return lease;
    }

    /// Returns how long a lease lasts, and when a silent datanode counts as failed.
    public LeaseConfig leases() {
        int phi = number(SettingKey.FAILOVER_PHI);
        if (phi < 1) {
            throw malformed(SettingKey.FAILOVER_PHI, "a whole number from 1 on, for example 8");
        }
        return new LeaseConfig(
                lease(),
                new PhiAccrualFailureDetector.Parameters(phi, duration(SettingKey.FAILOVER_PAUSE)));
    }

    /// Returns the check that refuses requests of foreign web pages on an HTTP port of this node.
    ///
    /// @param advertised the addresses by which other nodes and clients reach this node
    public BrowserRequestCheck browsers(Address bind, List<Address> advertised) {
        var names = new ArrayList<String>();
        for (var name : text(SettingKey.HTTP_HOSTS).split(",", -1)) {
            if (HOST_NAME.matcher(name.strip()).matches()) {
                names.add(name.strip());
            } else if (!name.isBlank()) {
                throw malformed(
                        SettingKey.HTTP_HOSTS,
                        "host names without port, for example metrics.example.com,.example.org");
            }
        }
        return new BrowserRequestCheck(bind, advertised, names);
    }

    public List<Member> members() {
        var members = new ArrayList<Member>();
        for (var member : required(SettingKey.METASRV_MEMBERS).split(",", -1)) {
            members.add(Member.parse(SettingKey.METASRV_MEMBERS.key(), member.strip()));
        }
        return members;
    }

    /// Returns these settings with some changes.
    public Settings with(Map<SettingKey, String> changes) {
        var changed = new EnumMap<>(values);
        changed.putAll(changes);
        return new Settings(changed, kafka);
    }

    /// Returns the settings that differ from their defaults, each as `key=value`, to pass them to
    /// another process on its command line. Everybody on the machine can read that, so the secrets
    /// are left out: see [#secretVariables].
    public List<String> asFlags() {
        var flags = new ArrayList<String>();
        values.forEach((setting, value) -> {
            if (!value.equals(setting.fallback()) && !setting.isSecret()) {
                flags.add(setting.key() + "=" + value);
            }
        });
        kafka.forEach((key, value) -> {
            if (!isSecret(key)) {
                flags.add(KAFKA + key + "=" + value);
            }
        });
        return flags;
    }

    /// Of Kafka's clients.
    private static boolean isSecret(String kafkaKey) {
        return kafkaKey.contains("password")
                || kafkaKey.contains("jaas")
                || kafkaKey.contains("key");
    }

    /// Returns the secrets, as environment variables for another process.
    public Map<String, String> secretVariables() {
        var variables = new TreeMap<String, String>();
        values.forEach((setting, value) -> {
            if (setting.isSecret() && !value.equals(setting.fallback())) {
                variables.put(setting.variable(), value);
            }
        });
        kafka.forEach((key, value) -> {
            if (isSecret(key)) {
                var name = key.toUpperCase(Locale.ROOT).replace('.', '_');
                variables.put(KAFKA_VARIABLE + name, value);
            }
        });
        return variables;
    }
}
