package terrane.metasrv.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.WalOffset;
import terrane.core.wal.UnflushedSum;
import terrane.wire.message.Instruction.HandedOver;
import terrane.wire.message.Instruction.Leading;

import java.time.Duration;
import java.util.Optional;

/// Tests when the certificate of a handover says that source and target agree.
class HandoverExecutorTest {
    private static final WalOffset FENCE = new WalOffset(136);
    private static final Node TARGET = new Node(new PeerId(2), new Incarnation(0, 7));

    private static Leading target(boolean equal) {
        return new Leading(
                TARGET,
                new Epoch(3),
                FENCE,
                5,
                "digest",
                UnflushedSum.NOTHING,
                Optional.of(equal),
                0);
    }

    private static Optional<HandedOver> source(String digest) {
        return Optional.of(
                new HandedOver(
                        new Epoch(2),
                        FENCE,
                        5,
                        digest,
                        UnflushedSum.NOTHING,
                        Duration.ofMillis(1)));
    }

    @Test
    void sourceAndTargetAreCompared() {
        assertThat(HandoverExecutor.certificate(source("digest"), target(true)).agreed())
                .contains(true);
        assertThat(HandoverExecutor.certificate(source("other"), target(true)).agreed())
                .contains(false);
        assertThat(HandoverExecutor.certificate(source("digest"), target(false)).agreed())
                .contains(false);
    }

    @Test
    void withoutTheSourceDisagreementIsUnknown() {
        assertThat(HandoverExecutor.certificate(Optional.empty(), target(true)).agreed())
                .contains(true);
        assertThat(HandoverExecutor.certificate(Optional.empty(), target(false)).agreed())
                .isEmpty();
    }
}
