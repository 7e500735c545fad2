package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;

/// The places of some samples of a window, in ascending order.
final class PlaceQueue {
    private final QueryMemory memory;

    /// A ring whose length is a power of two.
    private int[] places = new int[0];

    private int first;
    private int size;

    PlaceQueue(QueryMemory memory) {
        this.memory = memory;
    }

    /// @param sizeMax how many it may hold until the next call
    void clear(int sizeMax) {
        if (sizeMax > places.length) {
            int length = 2 * Integer.highestOneBit(sizeMax);
            memory.add(4L * (length - places.length));
            places = new int[length];
        }
        size = 0;
    }

    int size() {
        return size;
    }

    int get(int index) {
        return places[(first + index) & (places.length - 1)];
    }

    void add(int place) {
        places[(first + size++) & (places.length - 1)] = place;
    }

    void removeLast() {
        size--;
    }

    void removeBefore(int place) {
        while (size > 0 && get(0) < place) {
            first++;
            size--;
        }
    }

    void release() {
        memory.add(-4L * places.length);
        places = new int[0];
        size = 0;
    }
}
