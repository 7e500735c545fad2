package terrane.e2e.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

import terrane.e2e.cluster.Ports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three brokers on loopback, each a controller too. They deny what no ACL allows.
final class SecuredKafka implements AutoCloseable {
    static final int BROKERS = 3;

    /// Of all users, and of the key store.
    static final String PASSWORD = "not-a-secret";

    /// The user of a client that shows the certificate in `kafka.p12`.
    static final String CERTIFIED_USER = "CN=localhost";

    private static final String PLAIN_MODULE =
            "org.apache.kafka.common.security.plain.PlainLoginModule";

    enum Listener {
        CONTROLLER,
        /// SASL PLAIN without TLS.
        PLAIN,
        /// SASL SCRAM-SHA-512 over TLS.
        SCRAM,
        /// TLS with client certificates.
        MUTUAL
    }

    private final Path folder;
    private final List<Integer> ports;
    private final List<LoggedProcess> brokers = new ArrayList<>();
    private final Admin admin;

    /// Starts nothing yet.
    SecuredKafka(Path folder) throws IOException {
        this.folder = folder;
        this.ports = Ports.free(BROKERS * Listener.values().length);
        var client = new HashMap<String, Object>();
        plainLogin("admin", PASSWORD)
                .forEach((key, value) -> client.put(key.substring("kafka.".length()), value));
        this.admin = Admin.create(client);
    }

    /// Also writes `kafka.p12`, `kafka.password` and `kafka-ca.pem` into the folder.
    void start(List<String> plainUsers, List<String> scramUsers) throws Exception {
        makeCertificate();
        for (int id = 0; id < BROKERS; id++) {
            var file =
                    Files.writeString(
                            folder.resolve("broker-%d.conf".formatted(id)),
                            configuration(id, plainUsers));
            var arguments =
                    new ArrayList<>(
                            List.of(file.toString(), "--cluster-id", "dGVycmFuZS10ZXN0LWthZg"));
            for (var user : scramUsers) {
                arguments.add(
                        "--add-scram=SCRAM-SHA-512=[name=%s,password=%s]"
                                .formatted(user, PASSWORD));
            }
            brokers.add(
                    LoggedProcess.java(
                            folder.resolve("broker-%d.log".formatted(id)),
                            SecuredBroker.class.getName(),
                            arguments));
        }
        awaitRunning(BROKERS);
    }

    void awaitRunning(int count) {
        await(count + " brokers run, see " + folder)
                .atMost(LoggedProcess.TIMEOUT)
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .until(() -> admin.describeCluster().nodes().get().size() == count);
    }

    private void makeCertificate() throws Exception {
        var store = folder.resolve("kafka.p12");
        var keytool =
                new ProcessBuilder(
                        LoggedProcess.JAVA.resolveSibling("keytool").toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-alias",
                        "kafka",
                        "-dname",
                        CERTIFIED_USER,
                        "-ext",
                        "SAN=ip:127.0.0.1",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString());
        try (var run = LoggedProcess.start(folder.resolve("keytool.log"), keytool)) {
            assertThat(run.process().waitFor()).as("see %s", run.log()).isZero();
        }
        var certificate =
                KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray())
                        .getCertificate("kafka");
        Files.writeString(
                folder.resolve("kafka-ca.pem"),
                "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                        .formatted(
                                Base64.getMimeEncoder().encodeToString(certificate.getEncoded())));
        Files.writeString(folder.resolve("kafka.password"), PASSWORD + "\n");
    }

    private String configuration(int id, List<String> users) {
        var known =
                users.stream()
                        .map(user -> "user_%s=\"%s\"".formatted(user, PASSWORD))
                        .collect(Collectors.joining(" "));
        var jaas =
                "%s required username=\"admin\" password=\"%s\" user_admin=\"%2$s\" %s;"
                        .formatted(PLAIN_MODULE, PASSWORD, known);
        var listeners = new ArrayList<String>();
        for (var listener : Listener.values()) {
            listeners.add(listener + "://" + address(id, listener));
        }
        var voters =
                IntStream.range(0, BROKERS)
                        .mapToObj(n -> n + "@" + address(n, Listener.CONTROLLER))
                        .toList();
        return """
        process.roles=broker,controller
        node.id=%1$d
        log.dirs=%2$s/broker-%1$d
        listeners=%3$s
        controller.quorum.voters=%4$s
        controller.listener.names=CONTROLLER
        inter.broker.listener.name=PLAIN
        listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,PLAIN:SASL_PLAINTEXT,\
        SCRAM:SASL_SSL,MUTUAL:SSL
        sasl.enabled.mechanisms=PLAIN
        sasl.mechanism.inter.broker.protocol=PLAIN
        sasl.mechanism.controller.protocol=PLAIN
        listener.name.controller.plain.sasl.jaas.config=%5$s
        listener.name.plain.plain.sasl.jaas.config=%5$s
        listener.name.scram.sasl.enabled.mechanisms=SCRAM-SHA-512
        listener.name.scram.scram-sha-512.sasl.jaas.config=\
        org.apache.kafka.common.security.scram.ScramLoginModule required;
        listener.name.mutual.ssl.client.auth=required
        ssl.keystore.type=PKCS12
        ssl.keystore.location=%2$s/kafka.p12
        ssl.keystore.password=%6$s
        ssl.truststore.type=PEM
        ssl.truststore.location=%2$s/kafka-ca.pem
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:admin
        create.topic.policy.class.name=%7$s
        auto.create.topics.enable=false
        min.insync.replicas=2
        broker.session.timeout.ms=5000
        broker.heartbeat.interval.ms=500
        log.cleaner.dedupe.buffer.size=4194304
        num.network.threads=1
        """
                .formatted(
                        id,
                        folder,
                        String.join(",", listeners),
                        String.join(",", voters),
                        jaas,
                        PASSWORD,
                        SecuredBroker.HostedPolicy.class.getName());
    }

    String address(int broker, Listener listener) {
        return "127.0.0.1:"
                + ports.get(List.of(Listener.values()).indexOf(listener) * BROKERS + broker);
    }

    String servers(Listener listener) {
        return IntStream.range(0, BROKERS)
                .mapToObj(id -> address(id, listener))
                .collect(Collectors.joining(","));
    }

    /// Returns Terrane's settings for the listener without TLS.
    Map<String, String> plainLogin(String user, String password) {
        return Map.of(
                "kafka.bootstrap.servers",
                servers(Listener.PLAIN),
                "kafka.security.protocol",
                "SASL_PLAINTEXT",
                "kafka.sasl.mechanism",
                "PLAIN",
                "kafka.sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s\";"
                        .formatted(PLAIN_MODULE, user, password));
    }

    /// Adds ACLs on all topics with the prefix. The brokers apply them a moment later.
    void allow(String user, String prefix, Collection<String> operations) throws Exception {
        var topics = new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED);
        var bindings = new ArrayList<AclBinding>();
        for (var name : operations) {
            var operation = AclOperation.fromString(name.replaceAll("(?<=.)([A-Z])", "_$1"));
            bindings.add(
                    new AclBinding(
                            topics,
                            new AccessControlEntry(
                                    "User:" + user, "*", operation, AclPermissionType.ALLOW)));
        }
        admin.createAcls(bindings).all().get();
    }

    Admin admin() {
        return admin;
    }

    Process broker(int id) {
        return brokers.get(id).process();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        brokers.forEach(LoggedProcess::close);
    }
}
