package terrane.metasrv.procedure;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.core.wal.UnflushedSum;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.wire.Reply;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Datanodes that carry out instructions as the protocol demands, and record each violation of it
/// by the metasrv. They enter their leases in the ledger.
public final class FakeDatanodes implements Mailbox {
    private static final UnflushedSum SUM = new UnflushedSum(3, 30, 42);
    private static final WalOffset FENCE = new WalOffset(100);

    private final LeaseLedger ledger;
    private final Clock clock;
    private final Set<Node> isAlive = new HashSet<>();
    private final Map<RegionId, Leader> leaders = new HashMap<>();
    private final Map<RegionId, Leader> conditional = new HashMap<>();
    private final Set<Replica> followers = new HashSet<>();
    private final Set<Hold> holds = new HashSet<>();
    private final List<Sent> sent = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<Class<?>, Node> refusing = new HashMap<>();
    private final Map<Class<?>, Node> losingReplies = new HashMap<>();
    private Duration appendLatency = Duration.ofMillis(1);
    private long lagRecords;
    private List<byte[]> recentQueries = List.of();
    private Optional<Instruction.FoundUnreadableRecord> unreadable = Optional.empty();

    record Leader(Node node, Epoch epoch) {}

    private record Replica(Node node, RegionId region) {}

    /// What a region keeps for a snapshot.
    public record Hold(ProcedureId snapshot, RegionId region) {}

    public record Sent(Node node, Instruction<?> instruction) {}

    public FakeDatanodes(LeaseLedger ledger, Clock clock) {
        this.ledger = ledger;
        this.clock = clock;
    }

    public synchronized void start(Node node) {
        isAlive.add(node);
        ledger.recordReply(node, clock.nanos());
    }

    /// Disconnects the node. Its leases expire by themselves.
    public synchronized void kill(Node node) {
        isAlive.remove(node);
    }

    public synchronized void answerQuery() {
        recentQueries = List.of(new byte[1]);
    }

    public synchronized void refuse(Class<?> instruction, Node node) {
        refusing.put(instruction, node);
    }

    /// The node carries out the instruction, but its reply is lost.
    public synchronized void loseReply(Class<?> instruction, Node node) {
        losingReplies.put(instruction, node);
    }

    public synchronized void appendLatency(Duration latency) {
        appendLatency = latency;
    }

    public synchronized void lag(long records) {
        lagRecords = records;
    }

    /// No node can read the record at `offset` until a claim skips it.
    public synchronized void makeUnreadable(WalOffset offset, boolean rows) {
        unreadable =
                Optional.of(
                        new Instruction.FoundUnreadableRecord(
                                Epoch.NONE, offset, rows, "of a later version"));
    }

    public synchronized Optional<Leader> leader(RegionId region) {
        return Optional.ofNullable(leaders.get(region));
    }

    public synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    public synchronized Instruction.Claim lastClaim(RegionId region) {
        return sent.stream()
                .map(Sent::instruction)
                .filter(Instruction.Claim.class::isInstance)
                .map(Instruction.Claim.class::cast)
                .filter(claim -> claim.region().equals(region))
                .reduce((_, last) -> last)
                .orElseThrow();
    }

    public synchronized Set<Hold> holds() {
        return Set.copyOf(holds);
    }

    public synchronized List<Sent> sent() {
        return List.copyOf(sent);
    }

    public synchronized boolean wasSent(Node node, Class<?> type) {
        return sent.stream()
                .anyMatch(each -> each.node().equals(node) && type.isInstance(each.instruction()));
    }

    @Override
    public synchronized boolean isAlive(Node node) {
        return isAlive.contains(node);
    }

    @Override
    public synchronized void requestHeartbeat(Node node) {
        if (!isAlive.contains(node)) {
            return;
        }
        ledger.recordReply(node, clock.nanos());
        leaders.forEach((region, leader) -> {
            if (leader.node().equals(node)) {
                ledger.grant(region, leader.epoch(), clock.nanos());
            }
        });
    }

    @Override
    @SuppressWarnings("unchecked") // the reply has the type that the instruction declares
    public synchronized <R extends Reply> R send(
            Node node, Instruction<R> instruction, Duration atMost) {
        if (!isAlive.contains(node)) {
            throw TerraneException.unavailable(ErrorCode.UNREACHABLE, "not connected: %s", node);
        }
        if (node.equals(refusing.get(instruction.getClass()))) {
            throw TerraneException.rejected(ErrorCode.NOT_READY, "refused by the test");
        }
        sent.add(new Sent(node, instruction));
        var reply = (R) carryOut(node, instruction);
        if (node.equals(losingReplies.get(instruction.getClass()))) {
            throw TerraneException.uncertain(ErrorCode.OUTCOME_UNKNOWN, "reply lost");
        }
        return reply;
    }

    private Reply carryOut(Node node, Instruction<?> instruction) {
        return switch (instruction) {
            case Instruction.ClaimInRepartition _, Instruction.OfRepartition<?> _ ->
                    throw new AssertionError(instruction);
            case Instruction.SendHeartbeat _,
                    Instruction.Thaw _,
                    Instruction.Alter _,
                    Instruction.Drop _ ->
                    new Reply.Ack();
            case Instruction.Follow o -> followed(node, o);
            case Instruction.OpenFollower o -> {
                followers.add(new Replica(node, o.region()));
                yield progress(FENCE);
            }
            case Instruction.AwaitApplied o -> {
                requireReplica(node, o.region());
                yield progress(o.offset());
            }
            case Instruction.GetPosition o -> position(node, o.region(), o.epoch());
            case Instruction.Freeze o -> position(node, o.region(), o.epoch());
            case Instruction.Flush o -> position(node, o.region(), o.epoch());
            case Instruction.GetRecentReads _ ->
                    new Instruction.RecentReads(
                            List.of("data/1-00000000000000aa.parquet"), recentQueries);
            case Instruction.PrefetchFiles _, Instruction.WarmCaches _ -> new Reply.Ack();
            case Instruction.Compact o -> position(node, o.region(), o.epoch());
            case Instruction.Hold o -> {
                requireLeads(node, o.region(), o.epoch());
                holds.add(new Hold(o.snapshot(), o.region()));
                yield new Instruction.Held(7, 20, 1_000);
            }
            case Instruction.Release o -> {
                requireLeads(node, o.region(), o.epoch());
                holds.remove(new Hold(o.snapshot(), o.region()));
                yield new Reply.Ack();
            }
            case Instruction.PrepareToLead o -> {
                requireReplica(node, o.region());
                conditional.put(o.region(), new Leader(node, o.epoch()));
                ledger.grant(o.region(), o.epoch(), clock.nanos());
                yield new Reply.Ack();
            }
            case Instruction.HandOver o -> handOver(node, o);
            case Instruction.AwaitLead o -> {
                requireLeads(node, o.region(), o.epoch());
                yield leading(node, o.epoch());
            }
            case Instruction.Claim o -> claim(node, o);
            case Instruction.Close o -> {
                close(node, o);
                yield new Reply.Ack();
            }
        };
    }

    /// A node that leads under a lower epoch, or holds a conditional lease for one, reports that
    /// epoch as final.
    private void close(Node node, Instruction.Close instruction) {
        for (var map : List.of(leaders, conditional)) {
            var leader = map.get(instruction.region());
            if (leader != null
                    && leader.node().equals(node)
                    && instruction.epoch().isAbove(leader.epoch())) {
                map.remove(instruction.region());
                ledger.markFinal(instruction.region(), leader.epoch());
            }
        }
        followers.remove(new Replica(node, instruction.region()));
    }

    private Reply followed(Node node, Instruction.Follow instruction) {
        instruction
                .regions()
                .forEach(followed -> followers.add(new Replica(node, followed.region())));
        var progress = new Instruction.Progress(FENCE, FENCE, 7, 1_000);
        return new Instruction.FollowReply(
                instruction.regions().stream()
                        .map(followed ->
                                new Instruction.RegionProgress(followed.region(), progress))
                        .toList());
    }

    private Reply progress(WalOffset offset) {
        var applied = new WalOffset(Math.max(0, offset.value() - lagRecords));
        return new Instruction.Progress(applied, offset, 7, 1_000);
    }

    private Reply position(Node node, RegionId region, Epoch epoch) {
        requireLeads(node, region, epoch);
        return new Instruction.Position(FENCE, WalOffset.ZERO, 7, appendLatency);
    }

    private void requireReplica(Node node, RegionId region) {
        if (!followers.contains(new Replica(node, region))) {
            throw TerraneException.rejected(ErrorCode.NOT_READY, "no replica of %s", region);
        }
    }

    private void requireLeads(Node node, RegionId region, Epoch epoch) {
        if (!new Leader(node, epoch).equals(leaders.get(region))) {
            throw TerraneException.rejected(ErrorCode.REGION_ELSEWHERE, "does not lead");
        }
    }

    private Reply handOver(Node node, Instruction.HandOver instruction) {
        var successor =
                new Leader(instruction.successor().leader(), instruction.successor().epoch());
        if (!successor.equals(leaders.get(instruction.region()))) {
            requireLeads(node, instruction.region(), instruction.epoch());
            if (successor.equals(conditional.get(instruction.region()))) {
                lead(instruction.region(), successor);
            } else {
                violations.add("fence before the target had a lease");
                leaders.remove(instruction.region());
            }
            ledger.markFinal(instruction.region(), instruction.epoch());
        }
        return new Instruction.HandedOver(
                instruction.epoch(), FENCE, 7, "digest", SUM, Duration.ofMillis(1));
    }

    private Reply claim(Node node, Instruction.Claim instruction) {
        if (!ledger.hasExpired(instruction.region(), instruction.epoch(), clock.nanos())) {
            violations.add("claimed while a lower epoch may be held: " + instruction);
        }
        if (instruction.skip().isPresent()
                && instruction
                        .skip()
                        .equals(unreadable.map(Instruction.FoundUnreadableRecord::offset))) {
            unreadable = Optional.empty();
        }
        if (unreadable.isPresent()) {
            ledger.markFinal(instruction.region(), instruction.epoch());
            var found = unreadable.get();
            return new Instruction.FoundUnreadableRecord(
                    instruction.epoch(), found.offset(), found.canSkip(), found.reason());
        }
        lead(instruction.region(), new Leader(node, instruction.epoch()));
        return leading(node, instruction.epoch());
    }

    private void lead(RegionId region, Leader next) {
        var before = leaders.put(region, next);
        if (before != null && before.epoch().isAbove(next.epoch())) {
            violations.add("epoch went back: " + before + " to " + next);
        }
        ledger.grant(region, next.epoch(), clock.nanos());
    }

    private static Reply leading(Node node, Epoch epoch) {
        return new Instruction.Leading(node, epoch, FENCE, 7, "digest", SUM, Optional.of(true), 0);
    }
}
