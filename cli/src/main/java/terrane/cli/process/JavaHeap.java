package terrane.cli.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/// The Java heap, as a [HeapGuard] sees it.
public interface JavaHeap {
    long maxBytes();

    /// Of the objects that have survived a collection. Some may be garbage by now.
    long oldBytes();

    /// Stops all threads, and leaves only what lives.
    void collect();

    static JavaHeap ofThisProcess() {
        var pools =
                ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP)
                        .toList();
        return new JavaHeap() {
            @Override
            public long maxBytes() {
                return Runtime.getRuntime().maxMemory();
            }

            @Override
            public long oldBytes() {
                long bytes = 0;
                for (var pool : pools) {
                    // The serial collector leaves in Eden what its old generation has no room for.
                    // From then on it could fill the rest between two collections, so all of that
                    // counts.
                    boolean isNew =
                            pool.getName().contains("Eden")
                                    && pool.getCollectionUsage().getUsed() == 0;
                    bytes += isNew ? 0 : pool.getUsage().getUsed();
                }
                return bytes;
            }

            @Override
            public void collect() {
                System.gc();
            }
        };
    }
}
