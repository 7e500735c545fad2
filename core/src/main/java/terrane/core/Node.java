package terrane.core;

/// One incarnation of a datanode; leases are granted to it. A datanode that restarts is another
/// node with the same peer id.
public record Node(PeerId peer, Incarnation incarnation) {
    @Override
    public String toString() {
        return peer + "@" + incarnation.toString().substring(0, 8);
    }

    /// Written out, because the generated method is slow until the JVM has compiled it thoroughly.
    @Override
    public boolean equals(Object other) {
        return other instanceof Node that
                && peer.equals(that.peer)
                && incarnation.equals(that.incarnation);
    }

    @Override
    public int hashCode() {
        return 31 * peer.hashCode() + incarnation.hashCode();
    }
}
