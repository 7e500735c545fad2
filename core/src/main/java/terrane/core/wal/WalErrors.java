package terrane.core.wal;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.time.Duration;

/// The errors of Kafka that only an operator can mend, in the same words for metasrvs and
/// datanodes. They are `Unavailable`, because Terrane continues as soon as they are mended.
public final class WalErrors {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private WalErrors() {}

    /// @param operation as Kafka's ACLs call it, for example `Read`
    /// @param resource `topic NAME` or `the cluster`
    public static TerraneException.Unavailable missingAcl(
            String operation, String resource, @Nullable Throwable cause) {
        return new TerraneException.Unavailable(
                ErrorCode.WAL_DENIED,
                "Kafka denies a request; give this node's Kafka user the ACL %s on %s"
                                .formatted(operation, resource)
                        + " (docs/operating/kafka.md lists all ACLs)",
                RETRY_DELAY,
                cause);
    }

    /// The brokers refuse the credentials, or the TLS handshake fails.
    public static TerraneException.Unavailable notAuthenticated(Throwable cause) {
        return new TerraneException.Unavailable(
                ErrorCode.WAL_DENIED,
                "cannot log in to Kafka; check kafka.security.protocol, kafka.sasl.* and"
                        + " kafka.ssl.*: "
                        + cause.getMessage(),
                RETRY_DELAY,
                cause);
    }

    /// Kafka's client cannot be created. Its reason is the innermost cause.
    public static TerraneException.Unavailable noClient(Throwable cause) {
        var reason = cause;
        while (reason.getCause() != null) {
            reason = reason.getCause();
        }
        var text = String.valueOf(reason.getMessage());
        boolean lacksClass =
                reason instanceof ClassNotFoundException
                        || text.contains("No LoginModule found")
                        || text.contains("could not be found");
        return new TerraneException.Unavailable(
                ErrorCode.WAL_UNAVAILABLE,
                "cannot create a Kafka client; check the settings kafka.*%s: %s"
                        .formatted(
                                lacksClass
                                        ? ", and put the jar of a missing class into the folder"
                                                + " plugins, or the one that TERRANE_PLUGINS names"
                                        : "",
                                text),
                RETRY_DELAY,
                cause);
    }

    /// @param evidence how the loss shows, for example `it does not exist`
    public static TerraneException.Unavailable lost(String topic, String evidence) {
        return new TerraneException.Unavailable(
                ErrorCode.WAL_LOST,
                "Kafka has lost a topic of the log: %s; check that kafka.bootstrap.servers names"
                                .formatted(evidence)
                        + " the right Kafka; if the topic is gone for good, flush the tables that"
                        + " can still be read, and run `terrane recover wal`:"
                        + " topic="
                        + topic,
                RETRY_DELAY,
                null);
    }
}
