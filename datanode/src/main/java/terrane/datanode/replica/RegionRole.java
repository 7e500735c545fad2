package terrane.datanode.replica;

import terrane.core.Epoch;
import terrane.core.LeaderHint;
import terrane.wire.message.Instruction;

/// What a region replica may do. A replica only moves down this list; [RegionStateMachine] has the
/// table of the transitions.
public sealed interface RegionRole {
    /// The replica applies the region's records from the log. It serves no reads and no writes.
    record Following() implements RegionRole {}

    /// The replica follows, and becomes the leader when it reads the fence of `epoch`. Reads and
    /// writes for that epoch wait until then.
    record Preparing(Epoch epoch) implements RegionRole {}

    /// This replica is the leader: it has read its own fence and no higher one. It serves reads and
    /// writes while it holds the lease.
    record Leading(Epoch epoch, Instruction.Leading report) implements RegionRole {}

    /// The replica has sent the fence of its successor to Kafka. It serves no reads and accepts no
    /// writes, and still decides the writes that it sent before the fence.
    record HandingOver(Epoch epoch, LeaderHint successor) implements RegionRole {}

    /// Kafka has acknowledged the successor's fence. This replica will never acknowledge a write
    /// under its epoch again.
    record HandedOver(Epoch epoch, LeaderHint successor, Instruction.HandedOver report)
            implements RegionRole {}

    /// The replica serves nothing any more. A new one has to be opened from manifest and log.
    record Stopped(String reason) implements RegionRole {}
}
