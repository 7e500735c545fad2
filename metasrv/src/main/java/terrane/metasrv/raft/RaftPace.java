package terrane.metasrv.raft;

/// How often Raft's leader sends heartbeats, and how long the others wait for one.
public enum RaftPace {
    SEPARATE_PROCESSES(1, 1),

    /// Members of one process pause together, and [LocalMembers] sees who leads and who is behind.
    /// Heartbeats would be much of the work of an idle cluster.
    ONE_PROCESS(6, 40);

    private final int factor;
    private final int silenceFactor;

    RaftPace(int factor, int silenceFactor) {
        this.factor = factor;
        this.silenceFactor = silenceFactor;
    }

    /// @param millis a time for separate processes
    int stretch(int millis) {
        return factor * millis;
    }

    /// As [#stretch], for the time that a leader may be silent.
    int stretchSilence(int millis) {
        return silenceFactor * millis;
    }
}
