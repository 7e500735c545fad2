package terrane.frontend.read.fanout;

import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.InterruptedOutage;
import terrane.frontend.catalog.RpcClient;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The replies of several regions to one query, region after region, while some further ones
/// compute theirs. For one thread.
///
/// A region that a busy datanode refuses is asked again. If the whole query began again instead,
/// queries of many regions would keep each other from ever ending.
public final class RegionStreams<R extends Reply> implements AutoCloseable {
    /// Of one region. Then the query fails, or is planned again.
    static final Duration REFUSED_TIME_MAX = Duration.ofSeconds(10);

    private final Client client;
    private final List<LeaderHint> regions;
    private final Function<LeaderHint, Request<R>> requests;
    private final int openMax;
    private final Optional<Function<LeaderHint, ReplyStream<R>>> detour;

    /// Of the region at [#place] and those behind it.
    private final Deque<ReplyStream<R>> open = new ArrayDeque<>();

    /// Begins again at 1 after a refusal.
    private int openLimit;

    private int place;
    private boolean hasReplied;

    /// @param atMost for each reply
    public record Client(RpcClient rpc, Clock clock, Duration atMost) {
        public <R extends Reply> ReplyStream<R> stream(LeaderHint leader, Request<R> request)
                throws InterruptedException {
            return rpc.stream(leader.address(), request, atMost);
        }
    }

    private RegionStreams(
            Client client,
            List<LeaderHint> regions,
            int openMax,
            Function<LeaderHint, Request<R>> requests,
            Optional<Function<LeaderHint, ReplyStream<R>>> detour) {
        this.detour = detour;
        this.client = client;
        this.regions = regions;
        this.requests = requests;
        this.openMax = openMax;
        this.openLimit = openMax;
    }

    /// Sends the first requests.
    public static <R extends Reply> RegionStreams<R> open(
            Client client,
            List<LeaderHint> regions,
            int openMax,
            Function<LeaderHint, Request<R>> requests)
            throws InterruptedException {
        return new RegionStreams<>(client, regions, openMax, requests, Optional.empty()).start();
    }

    /// As [#open], for a caller that passes replies on at once, and so cannot begin again.
    ///
    /// @param detour gives the replies of a region that is no longer at its leader
    public static <R extends Reply> RegionStreams<R> following(
            Client client,
            List<LeaderHint> regions,
            int openMax,
            Function<LeaderHint, Request<R>> requests,
            Function<LeaderHint, ReplyStream<R>> detour)
            throws InterruptedException {
        return new RegionStreams<>(client, regions, openMax, requests, Optional.of(detour)).start();
    }

    /// As [#following], but it asks all regions at once, and blocks until each has replied. A
    /// region that has replied sends all of its rows, also if it moves afterwards.
    public static <R extends Reply> RegionStreams<R> accepted(
            Client client, List<LeaderHint> regions, Function<LeaderHint, Request<R>> requests)
            throws InterruptedException {
        var streams = open(client, regions, regions.size(), requests);
        try {
            for (int i = 0; i < regions.size(); i++) {
                var first = streams.open.getFirst().next();
                streams.open.addLast(new Peeked<>(first, streams.open.removeFirst()));
            }
            return streams;
        } catch (InterruptedException | RuntimeException e) {
            streams.close();
            throw e;
        }
    }

    /// A stream whose first reply has been read.
    private static final class Peeked<R extends Reply> implements ReplyStream<R> {
        private final ReplyStream<R> rest;
        private final Optional<R> first;
        private boolean hasBegun;

        Peeked(Optional<R> first, ReplyStream<R> rest) {
            this.first = first;
            this.rest = rest;
        }

        @Override
        public Optional<R> next() throws InterruptedException {
            if (hasBegun) {
                return rest.next();
            }
            hasBegun = true;
            return first;
        }

        @Override
        public void close() {
            rest.close();
        }
    }

    private RegionStreams<R> start() throws InterruptedException {
        try {
            send();
            return this;
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void send() throws InterruptedException {
        while (open.size() < openLimit && place + open.size() < regions.size()) {
            var leader = regions.get(place + open.size());
            try {
                open.add(client.stream(leader, requests.apply(leader)));
            } catch (TerraneException e) {
                if (detour.isEmpty()) {
                    throw e;
                }
                open.add(new Failed<>(e));
            }
        }
    }

    /// Keeps the failure of a request until it is its region's turn.
    private record Failed<R extends Reply>(TerraneException failure) implements ReplyStream<R> {
        @Override
        public Optional<R> next() {
            throw failure;
        }

        @Override
        public void close() {
            // Nothing was opened.
        }
    }

    /// @return empty after the last reply of the last region
    public Optional<R> next() throws InterruptedException {
        while (!open.isEmpty()) {
            // Before the first region has replied, nothing is lost if the caller begins again.
            var reply = hasReplied || place == 0 ? open.getFirst().next() : firstReplyOrDetour();
            hasReplied = reply.isPresent();
            if (hasReplied) {
                return reply;
            }
            open.removeFirst().close();
            place++;
            openLimit = Math.min(openMax, openLimit + 1);
            send();
        }
        return Optional.empty();
    }

    /// Of the reply that [#next] has just returned.
    public LeaderHint region() {
        return regions.get(place);
    }

    private Optional<R> firstReplyOrDetour() throws InterruptedException {
        try {
            return firstReply();
        } catch (TerraneException e) {
            if (detour.isEmpty() || !isElsewhere(e)) {
                throw e;
            }
            open.removeFirst().close();
            open.addFirst(detour.get().apply(region()));
            return open.getFirst().next();
        }
    }

    /// Whether the region has moved, was replaced, or has lost its datanode.
    private static boolean isElsewhere(TerraneException e) {
        return e.code() == ErrorCode.REGION_NOT_FOUND
                || e instanceof TerraneException.NotLeader
                || ((e instanceof TerraneException.Unavailable
                                || e instanceof TerraneException.Uncertain)
                        && e.code() != ErrorCode.OVERLOADED
                        && e.code() != ErrorCode.TIMED_OUT);
    }

    private Optional<R> firstReply() throws InterruptedException {
        long deadline = client.clock().nanosAfter(REFUSED_TIME_MAX);
        while (true) {
            try {
                return open.getFirst().next();
            } catch (TerraneException.Unavailable e) {
                if (e.code() != ErrorCode.OVERLOADED || client.clock().passed(deadline)) {
                    throw e;
                }
                close();
                InterruptedOutage.sleep(client.clock(), e.retryAfter(), e);
                openLimit = 1;
                send();
            }
        }
    }

    @Override
    public void close() {
        open.forEach(ReplyStream::close);
        open.clear();
    }
}
