package terrane.sim.cluster;

/// What the [Nemesis] does while clients write and read.
public enum FaultKind {
    /// Not a fault: migrates a region.
    MIGRATE,
    /// Not a fault: flushes a region, or merges its files.
    COMPACT,
    /// Not a fault: takes a snapshot of a table, or drops one.
    SNAPSHOT,
    /// Not a fault: cancels a migration.
    CANCEL,
    /// Not a fault: creates, alters and drops a table again and again.
    RECREATE_TABLE,
    /// Not a fault: drains a datanode, or ends its drain.
    DRAIN,
    /// Not a fault: ends a datanode in order, as SIGTERM does, and starts it again.
    RESTART_DATANODE,
    KILL_DATANODE,
    KILL_METASRV,
    KILL_FRONTEND,
    PAUSE_DATANODE,
    PAUSE_METASRV,
    PAUSE_FRONTEND,
    SUSPEND,
    /// Pauses a process at a read of its clock, that is, between two lines of code.
    PAUSE_ANYWHERE,
    KILL_ANYWHERE,
    /// Kills the process that appended the next fence as the fence lands, and restarts it soon.
    KILL_AFTER_FENCE,
    /// The process that appended the next fence gets no acknowledgement, its clients get no reply
    /// to their writes, and one frontend does not learn who leads.
    FENCE_UNACKNOWLEDGED,
    /// The next fence lands long after its sender was told that the outcome is unknown.
    FENCE_LATE,
    CUT_BOTH_WAYS,
    CUT_ONE_WAY,
    /// Splits the cluster into two parts. Both still reach the log and the storage.
    SPLIT,
    /// Cuts a datanode off from the metasrvs and, for a shorter time, from the log, but not from
    /// clients.
    LOSE_LEASE,
    /// The same, and what the datanode appends just before its lease expires lands just after.
    APPEND_AFTER_LEASE,
    BREAK_CONNECTION,
    SLOW_NETWORK,
    /// Within the allowance of [terrane.core.lease.LeaseTerms].
    CLOCK_DRIFT,
    /// More than [terrane.core.lease.LeaseTerms] allows: acknowledgements are not safe then.
    CLOCK_DRIFT_TOO_LARGE,
    DEPOSE_METASRV,
    /// Deposes the metasrv leader while a datanode reaches no other metasrv.
    METASRV_LEADER_UNAWARE,
    RAFT_UNKNOWN,
    /// Puts an unreadable record into a region's log and kills the region's leader. An operator
    /// gives the record up after a while.
    UNREADABLE_RECORD,
    BROKER_DOWN,
    BROKER_SLOW,
    BROKER_CUT,
    LOG_GAPS,
    STORAGE_FAULTS,
    STORAGE_DOWN,
    /// Cuts one datanode off from the storage.
    STORAGE_CUT,
    /// Adds half a second, so that requests overlap and most of them succeed.
    STORAGE_SLUGGISH,
    STORAGE_SLOW,

    /// Splits or merges regions, or changes the WAL partition of one.
    REPARTITION
}
