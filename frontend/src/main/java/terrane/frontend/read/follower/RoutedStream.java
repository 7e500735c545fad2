package terrane.frontend.read.follower;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.wire.Reply;
import terrane.wire.rpc.ReplyStream;

import java.util.Optional;

/// The replies to a read that was meant for a follower. If the follower fails before its first
/// reply, they are the leader's.
public final class RoutedStream<R extends Reply> implements ReplyStream<R> {
    private final Address leader;
    private final Opener<R> onLeader;
    private ReplyStream<R> replies;
    private Address address;
    private String note;
    private boolean canFallBack;

    interface Opener<R extends Reply> {
        ReplyStream<R> open() throws InterruptedException;
    }

    private RoutedStream(
            Address leader,
            Opener<R> onLeader,
            ReplyStream<R> replies,
            Address address,
            String note) {
        this.leader = leader;
        this.onLeader = onLeader;
        this.replies = replies;
        this.address = address;
        this.note = note;
    }

    static <R extends Reply> RoutedStream<R> ofFollower(
            Address follower, ReplyStream<R> replies, Address leader, Opener<R> onLeader) {
        var stream = new RoutedStream<>(leader, onLeader, replies, follower, "follower");
        stream.canFallBack = true;
        return stream;
    }

    static <R extends Reply> RoutedStream<R> ofLeader(
            Address leader, Opener<R> onLeader, String reason) throws InterruptedException {
        return new RoutedStream<>(leader, onLeader, onLeader.open(), leader, leaderNote(reason));
    }

    private static String leaderNote(String reason) {
        return "leader, because " + reason;
    }

    /// Of the datanode that answers.
    public Address address() {
        return address;
    }

    /// For people: whether the follower answers, or why not.
    public String note() {
        return note;
    }

    @Override
    public Optional<R> next() throws InterruptedException {
        if (!canFallBack) {
            return replies.next();
        }
        canFallBack = false;
        try {
            return replies.next();
        } catch (TerraneException e) {
            // A query that is wrong or too large would only burden the leader too.
            if (e instanceof TerraneException.Rejected || e.code() == ErrorCode.OUT_OF_MEMORY) {
                throw e;
            }
            replies.close();
            address = leader;
            note = leaderNote(e.text());
            replies = onLeader.open();
            return replies.next();
        }
    }

    @Override
    public void close() {
        replies.close();
    }
}
