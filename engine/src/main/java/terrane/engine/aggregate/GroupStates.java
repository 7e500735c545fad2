package terrane.engine.aggregate;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;
import terrane.core.rows.Dictionary;
import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.TimeRange;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The aggregates of all groups while rows are read. A state is a group of series in one span of
/// time. Not thread-safe.
final class GroupStates {
    /// All queries that run at once, one on each thread, take a quarter of the heap at most.
    private static final long BYTES_MAX = HeapLimit.of(64L << 20, 4 * WorkerMemory.THREADS);

    /// Of one aggregate in one state.
    private static final int STATE_BYTES = 16;

    /// About how large a part of the result is.
    private static final int PART_STATES = 8_192;

    private final long bucketLength;
    private final long firstBucket;
    private final int bucketCount;
    private final Dictionary groups;

    /// One for each aggregate, and one that counts rows: a group is there even if it has only
    /// nulls.
    private final ColumnStates[] columns;

    private final long statesMax;
    private int capacity;
    private long rowCount;

    /// @param times of the rows that will come
    /// @param isDouble for each aggregate whether its column has floating-point numbers
    GroupStates(AggregateRequest request, TimeRange times, boolean[] isDouble) {
        bucketLength = request.bucketLength();
        firstBucket = bucketLength == 0 ? 0 : Math.floorDiv(times.from(), bucketLength);
        long buckets =
                bucketLength == 0 || times.isEmpty()
                        ? 1
                        : Math.floorDiv(times.to(), bucketLength) - firstBucket + 1;
        statesMax = BYTES_MAX / (STATE_BYTES * (isDouble.length + 1L));
        if (buckets <= 0 || buckets > statesMax) {
            throw tooMany();
        }
        bucketCount = (int) buckets;
        groups = new Dictionary();
        columns = new ColumnStates[isDouble.length + 1];
        for (int i = 0; i < isDouble.length; i++) {
            columns[i] = new ColumnStates(request.aggregates().get(i).function(), isDouble[i]);
        }
        columns[isDouble.length] = new ColumnStates(AggregateRequest.Function.COUNT, false);
    }

    /// Empty states of some groups, for another thread.
    private GroupStates(GroupStates other, Dictionary groups) {
        bucketLength = other.bucketLength;
        firstBucket = other.firstBucket;
        bucketCount = other.bucketCount;
        statesMax = other.statesMax;
        this.groups = groups;
        columns =
                Arrays.stream(other.columns).map(ColumnStates::empty).toArray(ColumnStates[]::new);
        ensureCapacity();
    }

    /// Another thread may add rows to what this returns, as long as no group is added here.
    GroupStates fork() {
        return new GroupStates(this, groups);
    }

    /// Another thread may add rows and groups to what this returns.
    GroupStates forkWithoutGroups() {
        return new GroupStates(this, new Dictionary());
    }

    /// Adds what was added to a fork.
    void join(GroupStates fork) {
        if (fork.groups.equals(groups)) {
            add(fork, 0, 0, groups.size());
            return;
        }
        for (int other = 0; other < fork.groups.size(); other++) {
            int own = group(fork.groups.shared()[other]);
            ensureCapacity();
            add(fork, other, own, 1);
        }
    }

    private void add(GroupStates fork, int from, int to, int groupCount) {
        for (int i = 0; i < columns.length; i++) {
            columns[i].add(
                    fork.columns[i],
                    from * bucketCount,
                    to * bucketCount,
                    groupCount * bucketCount);
        }
    }

    private TerraneException tooMany() {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "the query has more than %d groups, which only DuckDB can hold",
                statesMax);
    }

    ColumnStates column(int aggregate) {
        return columns[aggregate];
    }

    /// How many rows each state has.
    ColumnStates rows() {
        return columns[columns.length - 1];
    }

    /// The number of a group of series.
    ///
    /// @param key a [terrane.core.scan.GroupKey]
    int group(byte[] key) {
        int group = groups.code(key, 0, key.length);
        if (groups.size() * (long) bucketCount > statesMax) {
            throw tooMany();
        }
        return group;
    }

    /// Makes room for all groups. Must be called before rows are added.
    void ensureCapacity() {
        int needed = groups.size() * bucketCount;
        if (needed > capacity) {
            capacity = (int) Math.min(statesMax, Math.max(needed, 2L * capacity));
            for (var column : columns) {
                column.resize(capacity);
            }
        }
    }

    /// The number of the span of time that has a row.
    long bucket(long time) {
        return bucketLength == 0 ? 0 : Math.floorDiv(time, bucketLength);
    }

    /// The first time behind a span.
    long bucketEnd(long bucket) {
        long begin = bucket * bucketLength;
        boolean isLast = bucketLength == 0 || begin > Long.MAX_VALUE - bucketLength;
        return isLast ? Long.MAX_VALUE : begin + bucketLength;
    }

    int state(int group, long bucket) {
        return group * bucketCount + (int) (bucket - firstBucket);
    }

    /// How far the states of one group lie behind those of another.
    int statesBetween(int group, int other) {
        return (other - group) * bucketCount;
    }

    /// The groups that have a row, in parts.
    List<AggregateGroups> parts() {
        ensureCapacity();
        int[] present = new int[groups.size() * bucketCount];
        int count = 0;
        for (int state = 0; state < present.length; state++) {
            if (rows().count(state) > 0) {
                present[count++] = state;
                rowCount += rows().count(state);
            }
        }
        var parts = new ArrayList<AggregateGroups>();
        for (int from = 0; from < count; from += PART_STATES) {
            parts.add(part(Arrays.copyOfRange(present, from, Math.min(count, from + PART_STATES))));
        }
        return parts;
    }

    /// How many rows the groups have that [#parts] has returned.
    long rowCount() {
        return rowCount;
    }

    private AggregateGroups part(int[] states) {
        long[] buckets = new long[states.length];
        byte[][] tags = new byte[states.length][];
        for (int i = 0; i < states.length; i++) {
            buckets[i] = firstBucket + states[i] % bucketCount;
            tags[i] = groups.shared()[states[i] / bucketCount];
        }
        long[][] counts = new long[columns.length - 1][];
        long[][] values = new long[columns.length - 1][];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = columns[i].counts(states);
            values[i] = columns[i].values(states);
        }
        return new AggregateGroups(buckets, tags, counts, values);
    }
}
