package terrane.core;

/// Limits of buffers, caches and threads, which are smaller where the Java heap is small.
public final class HeapLimit {
    private HeapLimit() {}

    /// @param bytes what is enough on any machine
    /// @param part 8 stands for an eighth of the heap, which is the most
    public static long of(long bytes, int part) {
        return Math.min(bytes, Runtime.getRuntime().maxMemory() / part);
    }

    /// How many threads a kind of work gets: one for each processor, but beyond two only as many as
    /// the heap has room for.
    ///
    /// @param heapBytes what each of them needs of the heap
    public static int threads(long heapBytes) {
        int processors = Runtime.getRuntime().availableProcessors();
        long fitting = Runtime.getRuntime().maxMemory() / heapBytes;
        return Math.clamp(fitting, Math.min(2, processors), processors);
    }
}
