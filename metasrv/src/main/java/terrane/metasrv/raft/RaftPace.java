package terrane.metasrv.raft;

/// How often Raft's leader sends heartbeats, and how long the others wait for one.
public enum RaftPace {
    SEPARATE_PROCESSES(1),

    /// Members of one process pause together, and [LocalMembers] sees if none of them leads.
    /// Heartbeats are much of the work of an idle cluster.
    ONE_PROCESS(6);

    private final int factor;

    RaftPace(int factor) {
        this.factor = factor;
    }

    /// @param millis a time for separate processes
    int stretch(int millis) {
        return factor * millis;
    }
}
