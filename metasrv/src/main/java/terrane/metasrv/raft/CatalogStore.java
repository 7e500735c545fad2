package terrane.metasrv.raft;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/// Reads and changes the replicated catalog. Reads return what this member has applied.
/// Thread-safe.
public interface CatalogStore extends AutoCloseable {
    /// Blocks until a majority has stored the change and this member has applied it.
    ///
    /// @return the result, which is the same on every member
    /// @throws terrane.core.TerraneException.NotLeader if this member does not lead; nothing was
    ///   changed
    /// @throws terrane.core.TerraneException.Uncertain if the change may be applied, now or later
    ChangeResult commit(Change change) throws InterruptedException;

    /// Commits independent changes at the same time, in any order. After a failure some may be
    /// applied.
    default void commitAll(List<Change> changes) throws InterruptedException {
        ParallelTasks.forEach(changes, changes.size(), this::commit);
    }

    /// Calls `reader` while the catalog does not change. The result must be a copy, not a view of
    /// the catalog. On the leader, `reader` sees everything that was committed before
    /// [#leadingTerm] was present; on other members it may see an old catalog.
    <T> T read(Function<Catalog, T> reader);

    /// Waits until the version of the catalog is greater than `version`.
    ///
    /// @return false if it is not when the timeout has passed
    boolean awaitChange(long version, Duration timeout) throws InterruptedException;

    /// The Raft term in which this member leads. Present only once this member has applied an entry
    /// of that term. It may have lost the leadership a moment ago; only [#commit] proves that it
    /// had not.
    OptionalLong leadingTerm();

    /// The leader as far as this member knows, which may be this member. Empty if this member has
    /// not heard from the leader for longer than the election timeout.
    Optional<Member> leader();

    /// The leader, if it is another member and has sent this one a message within that time.
    default Optional<Member> leaderHeardWithin(Duration time) {
        return leadingTerm().isPresent() ? Optional.empty() : leader();
    }

    /// Starts an election without the usual timeout if the process of the leader has ended. Call it
    /// when there is a sign of that. Blocks for a fraction of a second.
    default void electIfLeaderHasEnded() throws InterruptedException {}

    /// Whether this member follows or leads, and has applied every change that it knows to be
    /// committed.
    default boolean isUpToDate() {
        return leader().isPresent();
    }

    /// Whether the member has replied to this leader within the last two seconds. Always false on a
    /// member that does not lead.
    default boolean isReachable(Member member) {
        return false;
    }

    /// The current members, in the order of their ids.
    List<Member> members();

    /// Replaces a member that is lost by a new one, which must run and wait to join. Blocks until
    /// the new member has the whole log and a majority of the old and of the new group has agreed.
    ///
    /// @throws terrane.core.TerraneException.NotLeader if this member does not lead
    /// @throws terrane.core.TerraneException.Rejected if the remaining members that reply are no
    ///   majority, or there is no such member; nothing was changed
    /// @throws terrane.core.TerraneException.Unavailable if the new member does not reply or does
    ///   not catch up; nothing was changed
    /// @throws terrane.core.TerraneException.Uncertain if the member may be replaced, now or later
    default void replace(String lostId, Member successor) throws InterruptedException {
        throw TerraneException.rejected(
                ErrorCode.UNSUPPORTED, "the members of this group are fixed");
    }

    /// Blocks until this member has failed so that only a restart of the process can help: it
    /// cannot write its folder.
    ///
    /// @return the error to report
    default TerraneException awaitFailure() throws InterruptedException {
        new CountDownLatch(1).await();
        throw new IllegalStateException("the latch is never released");
    }

    /// One metasrv, with the addresses under which others reach it.
    record Member(String id, Address rpc, Address http, Address raft) {
        private static final String EXAMPLE = "3:meta-3:3001:3002:3003";

        /// Parses `id:host:rpc port:http port:raft port`, as in `metasrv.members`.
        ///
        /// @param parameter the name of the setting or parameter, for the error message
        public static Member parse(String parameter, String text) {
            var parts = text.split(":", -1);
            if (parts.length != 5 || parts[0].isBlank()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "%s is malformed: %s is not a metasrv member (example: %s)",
                        parameter,
                        TerraneException.quoted(text),
                        EXAMPLE);
            }
            return new Member(
                    parts[0],
                    Address.parse(parameter, parts[1] + ":" + parts[2]),
                    Address.parse(parameter, parts[1] + ":" + parts[3]),
                    Address.parse(parameter, parts[1] + ":" + parts[4]));
        }
    }

    /// Leaves the Raft group. The folder stays as it is.
    @Override
    void close();

    /// Opens the catalog of this member.
    interface Opener {
        /// Loads the folder and joins the Raft group.
        ///
        /// @param leadershipMayHaveChanged called whenever [#leadingTerm] may have changed; returns
        ///   at once
        CatalogStore open(
                RaftCatalogStore.Config config, Clock clock, Runnable leadershipMayHaveChanged);
    }

    /// Exchanges one message with a majority. When it returns, this member was still the leader at
    /// the time of the call.
    default void quorumRound() throws InterruptedException {
        commit(new Change.Noop());
    }
}
