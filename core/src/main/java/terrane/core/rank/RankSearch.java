package terrane.core.rank;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// Learns in each round of a statement where the ranks of one partial aggregate lie. Thread-safe.
public final class RankSearch {
    /// Of one group, each of whose values is compared with all. More are joined.
    private static final int WINDOWS_MAX = 16;

    private record Window(long least, long most) {}

    /// What this round has found, by the hash of a group.
    private final Map<Long, List<Window>> found = new LinkedHashMap<>();

    /// What the next round is asked.
    private final Map<Long, long[]> windows = new LinkedHashMap<>();

    private final long number;
    private boolean hasGuessed;

    /// @param number see [RankRequest#search]
    public RankSearch(long number) {
        this.number = number;
    }

    /// The value with a rank, from 0; a near one if the round must be repeated.
    public synchronized double valueAt(RankedValues values, long rank) {
        hasGuessed |= values.least(rank) != values.most(rank);
        // Rows that are written until the next round shift the rank.
        long margin = (long) Math.sqrt((double) values.total()) / 4;
        var window = new Window(values.least(rank - margin), values.most(rank + margin));
        for (long group : values.groups(number)) {
            add(found.computeIfAbsent(group, _ -> new ArrayList<>(1)), window);
        }
        return ValueBuckets.value(values.least(rank));
    }

    /// Keeps the windows ascending and apart.
    private static void add(List<Window> all, Window added) {
        int at = 0;
        while (at < all.size() && all.get(at).most() < added.least()) {
            at++;
        }
        all.add(at, added);
        while (at + 1 < all.size() && all.get(at + 1).least() <= all.get(at).most()) {
            joinWithNext(all, at);
        }
        if (all.size() > WINDOWS_MAX) {
            joinWithNext(all, Math.max(0, at - 1));
        }
    }

    private static void joinWithNext(List<Window> all, int at) {
        var next = all.remove(at + 1);
        var own = all.get(at);
        all.set(
                at,
                new Window(Math.min(own.least(), next.least()), Math.max(own.most(), next.most())));
    }

    /// Whether this round has given a value that may be wrong.
    public synchronized boolean hasGuessed() {
        return hasGuessed;
    }

    /// Begins another round.
    ///
    /// @return how many windows it has
    public synchronized int nextRound() {
        found.forEach((group, own) ->
                windows.put(
                        group,
                        own.stream()
                                .flatMapToLong(each -> LongStream.of(each.least(), each.most()))
                                .toArray()));
        found.clear();
        hasGuessed = false;
        return windows.values().stream().mapToInt(keys -> keys.length / 2).sum();
    }

    public synchronized RankRequest request() {
        return new RankRequest(number, new LinkedHashMap<>(windows));
    }
}
