package terrane.engine.memtable;

/// The memory that a snapshot keeps from being freed. Snapshots with the same lifetime share it.
///
/// @param bytes [Memtable#sizeBytes] when the snapshot was taken
/// @param metricSeriesBytes [Memtable#metricSeriesBytes] at that moment
public record Footprint(Lifetime lifetime, long bytes, long metricSeriesBytes) {
    /// The time in which a region itself holds the rows of a memtable.
    public static final class Lifetime {
        private volatile boolean isOver;

        Lifetime() {}

        public boolean isOver() {
            return isOver;
        }

        void end() {
            isOver = true;
        }
    }
}
