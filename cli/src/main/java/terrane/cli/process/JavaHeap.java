package terrane.cli.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/// The Java heap, as a [HeapGuard] sees it.
public interface JavaHeap {
    long maxBytes();

    /// Of the objects that have survived a collection, and of new ones if there is no room to keep
    /// them. Some may be garbage by now.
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
                long old = 0;
                long eden = 0;
                long oldMax = 0;
                for (var pool : pools) {
                    var usage = pool.getUsage();
                    if (pool.getName().contains("Eden")) {
                        eden += usage.getUsed();
                    } else {
                        old += usage.getUsed();
                        oldMax = Math.max(oldMax, usage.getMax());
                    }
                }
                // The serial collector leaves in Eden what its old generation has no room for. So
                // the heap can fill up without any collection that would show it.
                return old + eden > oldMax ? old + eden : old;
            }

            @Override
            public void collect() {
                System.gc();
            }
        };
    }
}
