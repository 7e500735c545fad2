package terrane.core.memory;

/// A cache that can use more than its part of the heap while nothing else needs the room.
public interface HeapBorrower {
    /// What it holds beyond its part. Does not block.
    long borrowedBytes();

    /// Gives up what it has borrowed beyond so many bytes. Blocks only for that.
    void limitLoan(long bytes);
}
