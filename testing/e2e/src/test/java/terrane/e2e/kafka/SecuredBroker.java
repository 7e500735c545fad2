package terrane.e2e.kafka;

import kafka.Kafka;
import kafka.tools.StorageTool;

import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

import terrane.cli.process.Logs;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The program of one broker of [SecuredKafka]. It ends with its standard input.
public final class SecuredBroker {
    private SecuredBroker() {}

    /// @param arguments the broker's configuration file, then more arguments to format its folder
    public static void main(String[] arguments) {
        Logs.toStandardError();
        var format = new ArrayList<>(List.of("format", "--config"));
        format.addAll(List.of(arguments));
        StorageTool.execute(format.toArray(String[]::new), System.out);
        Thread.ofPlatform().daemon().start(SecuredBroker::haltAtEndOfInput);
        Kafka.main(new String[] {arguments[0]});
    }

    private static void haltAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // The parent has ended.
        }
        Runtime.getRuntime().halt(0);
    }

    /// Refuses some settings for topics with `hosted` in their name, as hosted services do.
    public static final class HostedPolicy implements CreateTopicPolicy {
        private static final List<String> REFUSED = List.of("segment.bytes", "min.insync.replicas");

        @Override
        public void validate(RequestMetadata request) {
            if (request.topic().contains("hosted")
                    && REFUSED.stream().anyMatch(request.configs()::containsKey)) {
                throw new PolicyViolationException("this service sets that itself");
            }
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }
}
