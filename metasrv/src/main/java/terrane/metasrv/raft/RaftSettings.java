package terrane.metasrv.raft;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

import terrane.core.Address;
import terrane.wire.tls.ClusterTls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The settings of Ratis. Its buffers are small, because three members and a whole cluster may
/// share one process. It writes the log to disk before it replies.
final class RaftSettings {
    /// A table of a thousand regions takes about 100 KiB.
    static final int CHANGE_BYTES_MAX = 512 << 10;

    /// Twice the largest change: enough for one with its header.
    private static final SizeInBytes BATCH_BYTES = SizeInBytes.valueOf("1MB");

    private static final SizeInBytes WRITE_BUFFER_BYTES = SizeInBytes.valueOf("1100KB");

    /// How often Ratis takes a snapshot and deletes the log before it.
    ///
    /// @param entries how many log entries are between two snapshots
    /// @param purgeGap Ratis deletes entries when it can delete this many
    record Snapshots(long entries, int purgeGap) {
        /// The quorum rounds for heartbeats make about six entries a second in a small cluster. So
        /// there is a snapshot about twice an hour, and a restart replays at most half an hour of
        /// log.
        static final Snapshots DEFAULT = new Snapshots(10_000, 1_024);
    }

    /// A follower starts an election when it has not heard from the leader for this long: a third
    /// of the default lease. Suppose that the leader fails half a second after its last reply to a
    /// datanode. The next leader is elected a second later, and the datanode has more than a second
    /// left to find it before its lease expires.
    static final int ELECTION_MILLIS_MAX = 1_000;

    /// On two cores that were shared with other programs, a leader sometimes paused for 0.3 s.
    private static final int ELECTION_MILLIS_MIN = 500;

    /// Shorter, because at the start there is no leader that an election could replace.
    private static final int FIRST_ELECTION_MILLIS_MIN = 300;

    private static final int FIRST_ELECTION_MILLIS_MAX = 600;

    private RaftSettings() {}

    /// @param tls for the connections to the other members; empty for none
    static Parameters parameters(Optional<ClusterTls> tls) {
        var parameters = new Parameters();
        tls.ifPresent(node ->
                GrpcConfigKeys.TLS.setConf(
                        parameters, new GrpcTlsConfig(node.key(), node.trust(), true)));
        return parameters;
    }

    static RaftProperties of(Address bind, Path directory, Snapshots snapshots) {
        return of(bind, directory, snapshots, RaftPace.SEPARATE_PROCESSES);
    }

    static RaftProperties of(Address bind, Path directory, Snapshots snapshots, RaftPace pace) {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(properties, bind.host());
        GrpcConfigKeys.Server.setPort(properties, bind.port());
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("8MB"));
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 16);
        timeouts(properties, pace);
        log(properties);
        snapshots(properties, snapshots);
        return properties;
    }

    private static void timeouts(RaftProperties properties, RaftPace pace) {
        var min = millis(pace.stretchSilence(ELECTION_MILLIS_MIN));
        var max = millis(pace.stretchSilence(ELECTION_MILLIS_MAX));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                properties, millis(pace.stretch(FIRST_ELECTION_MILLIS_MIN)));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                properties, millis(pace.stretch(FIRST_ELECTION_MILLIS_MAX)));
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                properties, millis(pace.stretch(ELECTION_MILLIS_MAX)));
        // A leader that has lost its majority soon steps down. No safety argument depends on it.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, millis(pace.stretch(1000)));
        // Ratis would close a member that has stood still for a minute, as after Ctrl-Z.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.ONE_DAY.multiply(3_650));
        // We never repeat a request under the same call id, so Ratis need not remember any.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(1000));
    }

    private static void log(RaftProperties properties) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("64KB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER_BYTES);
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // Otherwise Ratis follows each entry with another one that only notes the commit index.
        // Raft does not need it: a member that restarts learns the index from the leader.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, BATCH_BYTES);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
    }

    private static void snapshots(RaftProperties properties, Snapshots snapshots) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, snapshots.entries());
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.Log.setPurgeGap(properties, snapshots.purgeGap());
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
