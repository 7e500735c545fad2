package terrane.sim.cluster;

import terrane.core.Address;
import terrane.core.WalPartition;
import terrane.datanode.AckMode;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.write.NumberedTables;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.sim.log.SimBroker;
import terrane.sim.net.Network;
import terrane.sim.raft.SimRaft;
import terrane.sim.storage.SimStorage;
import terrane.sim.world.World;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What all hosts of a cluster share.
///
/// @param followers number of followers of each region
/// @param rowCost processor time that datanodes report for each row that they write
/// @param folder for the files of its processes
public record SimEnvironment(
        World world,
        Network network,
        SimBroker broker,
        SimStorage storage,
        SimRaft raft,
        InvariantChecker invariantChecker,
        List<Member> members,
        List<WalPartition> partitions,
        Duration lease,
        AckMode ack,
        NumberedTables numbered,
        int followers,
        long flushBytes,
        FlushLimits flush,
        Cleanup cleanup,
        Duration rowCost,
        Path folder) {
    static final int RPC_PORT = 3001;

    static Member member(String host) {
        var rpc = new Address(host, RPC_PORT);
        return new Member(host, rpc, new Address(host, 3002), new Address(host, 3003));
    }

    List<Address> metasrvs() {
        return members.stream().map(Member::rpc).toList();
    }
}
