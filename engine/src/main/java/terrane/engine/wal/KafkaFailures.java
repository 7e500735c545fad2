package terrane.engine.wal;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

import terrane.core.RepeatFilter;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.core.wal.WalErrors;

import java.lang.System.Logger.Level;
import java.util.Optional;

/// Recognizes the failures of Kafka's clients that only an operator can mend. It logs each once a
/// minute, because the callers retry them silently, like an outage.
final class KafkaFailures {
    private static final System.Logger LOG = System.getLogger(KafkaFailures.class.getName());

    private final RepeatFilter repeats = new RepeatFilter();
    private final Clock clock;

    KafkaFailures(Clock clock) {
        this.clock = clock;
    }

    /// Empty if the failure is not one of authentication or of an ACL.
    ///
    /// @param operation the ACL on the topic that the request needs
    Optional<TerraneException.Unavailable> denial(
            Throwable failure, String operation, String topic) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AuthenticationException) {
                return Optional.of(logged(WalErrors.notAuthenticated(cause)));
            }
            if (cause instanceof AuthorizationException) {
                // So Kafka refuses a producer its id if the user may write to no topic at all.
                var resource =
                        cause instanceof ClusterAuthorizationException
                                ? "topic %s, and before Kafka 2.8 IdempotentWrite on the cluster"
                                : "topic %s";
                return Optional.of(
                        logged(WalErrors.missingAcl(operation, resource.formatted(topic), cause)));
            }
        }
        return Optional.empty();
    }

    /// A client that has failed may throw its failure again when it is closed. That must not end
    /// the thread, and with it the process.
    static void closeInBackground(Runnable close) {
        Threads.virtual(
                "wal-close",
                () -> {
                    try {
                        close.run();
                    } catch (KafkaException e) {
                        LOG.log(Level.DEBUG, "a Kafka client failed while it was closed", e);
                    }
                });
    }

    TerraneException.Unavailable logged(TerraneException.Unavailable error) {
        if (repeats.admit(error.text(), clock.nanos())) {
            LOG.log(Level.WARNING, "{0} {1}", error.code().text(), error.text());
        }
        return error;
    }
}
