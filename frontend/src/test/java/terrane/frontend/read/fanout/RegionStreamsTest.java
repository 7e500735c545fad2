package terrane.frontend.read.fanout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.frontend.SleepClock;
import terrane.frontend.catalog.RpcClient;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

class RegionStreamsTest {
    private final List<LeaderHint> regions =
            IntStream.range(0, 40).mapToObj(RegionStreamsTest::leader).toList();
    private final List<Integer> received = new ArrayList<>();
    private final Set<Replies> open = new HashSet<>();

    /// By the number of a region, how often it is refused, and after how many of its two replies.
    private final Map<Integer, Integer> refusals = new HashMap<>();

    private final Set<Integer> unreachable = new HashSet<>();
    private int repliesBeforeRefusal;
    private boolean hasJustRefused;

    private static LeaderHint leader(int number) {
        return new LeaderHint(
                new TableId(1_024).region(number),
                new Epoch(1),
                new Node(new PeerId(0), new Incarnation(0, 1)),
                new Address("datanode", 1 + number));
    }

    private final class Replies implements ReplyStream<Reply> {
        private final int region;
        private int count;

        Replies(int region) {
            this.region = region;
        }

        @Override
        public Optional<Reply> next() {
            if (count == repliesBeforeRefusal && refusals.merge(region, -1, Integer::sum) >= 0) {
                hasJustRefused = true;
                throw TerraneException.unavailable(ErrorCode.OVERLOADED, "too many queries");
            }
            return count++ < 2 ? Optional.of(new Reply.Ack()) : Optional.empty();
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }

    private final class Datanodes implements RpcClient {
        @Override
        public <R extends Reply> R call(Address to, Request<R> request, Duration atMost) {
            throw new UnsupportedOperationException();
        }

        @Override
        @SuppressWarnings("unchecked") // the test does not look into replies
        public <R extends Reply> ReplyStream<R> stream(
                Address to, Request<R> request, Duration atMost) {
            assertThat(open).hasSizeLessThan(hasJustRefused ? 1 : 8);
            hasJustRefused = false;
            if (unreachable.contains(to.port() - 1)) {
                throw TerraneException.unavailable(ErrorCode.NOT_READY, "connection refused");
            }
            var replies = new Replies(to.port() - 1);
            open.add(replies);
            return (ReplyStream<R>) replies;
        }
    }

    private void readAll() throws InterruptedException {
        var client =
                new RegionStreams.Client(new Datanodes(), new SleepClock(), Duration.ofMinutes(1));
        try (var streams =
                RegionStreams.open(
                        client,
                        regions,
                        8,
                        leader -> new RegionRequest.Describe(leader.region()))) {
            while (streams.next().isPresent()) {
                received.add(regions.indexOf(streams.region()));
            }
        } finally {
            assertThat(open).isEmpty();
        }
    }

    @Test
    void refusedRegionsAreAskedAgainAndEachReplyComesOnce() throws InterruptedException {
        refusals.putAll(Map.of(1, 3, 2, 1, 25, 20, 39, 1));
        readAll();
        assertThat(received).isEqualTo(IntStream.range(0, 80).mapToObj(i -> i / 2).toList());
    }

    @Test
    void aRegionWhoseDatanodeIsGoneIsFollowed() throws InterruptedException {
        unreachable.addAll(List.of(3, 30));
        var client =
                new RegionStreams.Client(new Datanodes(), new SleepClock(), Duration.ofMinutes(1));
        var followed = new ArrayList<Integer>();
        try (var streams =
                RegionStreams.<Reply>following(
                        client,
                        regions,
                        8,
                        RegionStreamsTest::anyRequest,
                        leader -> {
                            followed.add(regions.indexOf(leader));
                            return new Replies(followed.getLast());
                        })) {
            while (streams.next().isPresent()) {
                received.add(regions.indexOf(streams.region()));
            }
        }
        assertThat(followed).containsExactly(3, 30);
        assertThat(received).isEqualTo(IntStream.range(0, 80).mapToObj(i -> i / 2).toList());
    }

    @Test
    void nothingIsPassedOnBeforeAllRegionsHaveAccepted() throws InterruptedException {
        var client =
                new RegionStreams.Client(new Datanodes(), new SleepClock(), Duration.ofMinutes(1));
        var three = regions.subList(0, 3);
        try (var streams = RegionStreams.accepted(client, three, RegionStreamsTest::anyRequest)) {
            while (streams.next().isPresent()) {
                received.add(regions.indexOf(streams.region()));
            }
        }
        assertThat(received).containsExactly(0, 0, 1, 1, 2, 2);

        refusals.put(2, 1);
        assertThatThrownBy(
                        () -> RegionStreams.accepted(client, three, RegionStreamsTest::anyRequest))
                .hasMessageContaining("too many queries");
        assertThat(open).isEmpty();
    }

    @SuppressWarnings("unchecked") // the test does not look into replies
    private static Request<Reply> anyRequest(LeaderHint leader) {
        return (Request<Reply>) (Request<?>) new RegionRequest.Describe(leader.region());
    }

    @Test
    void aRegionThatHasRepliedIsNotAskedAgain() {
        repliesBeforeRefusal = 1;
        refusals.put(1, 1);
        assertThatThrownBy(this::readAll).hasMessageContaining("too many queries");
        assertThat(received).containsExactly(0, 0, 1);
    }

    @Test
    void theCallerDecidesAboutTheFirstRegionAndOneThatStaysBusy() {
        refusals.putAll(Map.of(0, 1, 1, Integer.MAX_VALUE));
        assertThatThrownBy(this::readAll).hasMessageContaining("too many queries");
        assertThat(received).isEmpty();
        assertThatThrownBy(this::readAll).hasMessageContaining("too many queries");
        assertThat(received).containsExactly(0, 0);
    }
}
