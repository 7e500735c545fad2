package terrane.frontend.read.follower;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.wire.message.RegionRequest.ScanChunk;
import terrane.wire.rpc.ReplyStream;

import java.util.List;
import java.util.Optional;

class RoutedStreamTest {
    private static final Address LEADER = new Address("leader", 1);
    private static final Address FOLLOWER = new Address("follower", 1);
    private static final ScanChunk OF_LEADER = new ScanChunk(1, new byte[0]);
    private static final ScanChunk OF_FOLLOWER = new ScanChunk(2, new byte[0]);
    private final TerraneException lags =
            TerraneException.unavailable(ErrorCode.NOT_READY, "it lags");

    private static ReplyStream<ScanChunk> failingAfter(List<ScanChunk> parts, TerraneException e) {
        var left = parts.iterator();
        return new ReplyStream<>() {
            @Override
            public Optional<ScanChunk> next() {
                if (!left.hasNext()) {
                    throw e;
                }
                return Optional.of(left.next());
            }

            @Override
            public void close() {}
        };
    }

    private static RoutedStream<ScanChunk> routed(List<ScanChunk> parts, TerraneException e) {
        return RoutedStream.ofFollower(
                FOLLOWER,
                failingAfter(parts, e),
                LEADER,
                () -> failingAfter(List.of(OF_LEADER), e));
    }

    @Test
    void leaderAnswersIfTheFollowerFailsBeforeItsFirstReply() throws Exception {
        try (var stream = routed(List.of(), lags)) {
            assertThat(stream.next()).contains(OF_LEADER);
            assertThat(stream.address()).isEqualTo(LEADER);
            assertThat(stream.note()).isEqualTo("leader, because it lags");
        }
    }

    @Test
    void rowsOfTheFollowerAreNeverFollowedByThoseOfTheLeader() throws Exception {
        try (var stream = routed(List.of(OF_FOLLOWER), lags)) {
            assertThat(stream.next()).contains(OF_FOLLOWER);
            assertThatThrownBy(stream::next).isSameAs(lags);
        }
    }

    @Test
    void queryThatIsTooLargeStaysAwayFromTheLeader() {
        var tooLarge = TerraneException.rejected(ErrorCode.TOO_LARGE, "too large");
        try (var stream = routed(List.of(), tooLarge)) {
            assertThatThrownBy(stream::next).isSameAs(tooLarge);
        }
    }
}
