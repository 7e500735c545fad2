package terrane.core.repartition;

/// How far a repartition is. It only moves down this list.
public enum RepartitionState {
    /// The parents come to one datanode and flush. Nothing else has changed.
    GATHERING(1, "Gathering"),

    /// The children open on that datanode. No route names them, and they serve nothing.
    OPENING(2, "Opening"),

    /// The table has its new rule. The parents stop, and the children go on with their memory.
    /// There is no way back.
    SWITCHING(3, "Switching"),

    /// The parents flush for the last time, and the children's manifests take their files.
    SETTLING(4, "Settling"),

    /// The parents are retired. Children move to datanodes that have fewer regions of the table.
    SPREADING(7, "Spreading"),

    COMPLETED(5, "Completed"),
    ROLLED_BACK(6, "RolledBack");

    private final int tag;
    private final String label;

    RepartitionState(int tag, String label) {
        this.tag = tag;
        this.label = label;
    }

    int tag() {
        return tag;
    }

    /// The name in reports.
    public String label() {
        return label;
    }

    public boolean isFinished() {
        return this == COMPLETED || this == ROLLED_BACK;
    }

    public boolean canRollBack() {
        return this == GATHERING || this == OPENING;
    }

    /// Whether both parents and children exist. Then the table's columns, snapshots and leaders
    /// stay as they are, but for failovers.
    public boolean isExclusive() {
        return this == OPENING || this == SWITCHING || this == SETTLING;
    }

    public boolean leadsTo(RepartitionState next) {
        return switch (next) {
            case GATHERING -> false;
            case OPENING -> this == GATHERING;
            case SWITCHING -> this == OPENING;
            case SETTLING -> this == SWITCHING;
            case SPREADING -> this == SETTLING;
            case COMPLETED -> this == SPREADING;
            case ROLLED_BACK -> canRollBack();
        };
    }
}
