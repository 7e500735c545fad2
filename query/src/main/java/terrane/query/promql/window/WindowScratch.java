package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;

/// An array that grows with the windows, and counts as memory of their query.
final class WindowScratch {
    private final QueryMemory memory;
    private double[] numbers = new double[0];

    WindowScratch(QueryMemory memory) {
        this.memory = memory;
    }

    /// Has at least this length, and any content.
    double[] take(int length) {
        if (length > numbers.length) {
            memory.add(8L * (length - numbers.length));
            numbers = new double[length];
        }
        return numbers;
    }

    void release() {
        memory.add(-8L * numbers.length);
        numbers = new double[0];
    }
}
