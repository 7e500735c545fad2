package terrane.core.rank;

import terrane.core.bytes.ByteReader;

import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// The [ValueBuckets] that make one group of a statement, in order. Buckets that overlap become
/// one.
public final class RankedValues {
    /// Ten bytes in Base64.
    private static final int BUCKET_CHARS_MIN = 13;

    /// By search. The branches of a union each have their own.
    private final Map<Long, Set<Long>> groups = new LinkedHashMap<>();

    // By bucket: its least and its greatest key, and how many values it and all before it have.
    private final long[] leasts;
    private final long[] mosts;
    private final long[] ends;

    /// @param parts each of [ValueBuckets#encode], with commas between them
    public RankedValues(String parts) {
        long[] all = new long[3 * (parts.length() / BUCKET_CHARS_MIN)];
        int count = 0;
        for (String part : parts.split(",", -1)) {
            var in = new ByteReader(Base64.getDecoder().decode(part));
            groups.computeIfAbsent(in.varint(), _ -> new LinkedHashSet<>()).add(in.i64());
            for (; in.remaining() > 0; count++) {
                all[3 * count + 2] = in.varint();
                all[3 * count] = in.i64();
                all[3 * count + 1] = all[3 * count] + in.signed();
            }
        }
        long[] lows = sorted(all, count, 0);
        long[] highs = sorted(all, count, 1);
        int joined = joinOverlaps(lows, highs);
        leasts = Arrays.copyOf(lows, joined);
        mosts = Arrays.copyOf(highs, joined);
        ends = new long[joined];
        for (int at = 0; at < 3 * count; at += 3) {
            int found = Arrays.binarySearch(leasts, all[at]);
            ends[found < 0 ? -found - 2 : found] += all[at + 2];
        }
        for (int i = 1; i < ends.length; i++) {
            ends[i] += ends[i - 1];
        }
    }

    private static long[] sorted(long[] all, int count, int word) {
        long[] keys = new long[count];
        for (int i = 0; i < count; i++) {
            keys[i] = all[3 * i + word];
        }
        Arrays.sort(keys);
        return keys;
    }

    /// @return how many buckets are left
    private static int joinOverlaps(long[] leasts, long[] mosts) {
        int count = 0;
        for (int i = 0; i < leasts.length; i++) {
            if (count == 0 || leasts[i] > mosts[count - 1]) {
                leasts[count++] = leasts[i];
            }
            mosts[count - 1] = mosts[i];
        }
        return count;
    }

    public long sizeBytes() {
        return 256 + 24L * ends.length + 64L * groups.values().stream().mapToInt(Set::size).sum();
    }

    /// See [RankRequest#search].
    public Set<Long> searches() {
        return Collections.unmodifiableSet(groups.keySet());
    }

    /// The hashes of the groups of one search's scans.
    Set<Long> groups(long search) {
        return groups.getOrDefault(search, Set.of());
    }

    public long total() {
        return ends[ends.length - 1];
    }

    private int bucket(long rank) {
        int found = Arrays.binarySearch(ends, Math.clamp(rank, 0, total() - 1));
        return found < 0 ? -found - 1 : found + 1;
    }

    /// No key of the value with this rank, from 0, can be less.
    long least(long rank) {
        int bucket = bucket(rank);
        return rank >= ends[bucket] - 1 ? mosts[bucket] : leasts[bucket];
    }

    /// No key of the value with this rank can be greater.
    long most(long rank) {
        int bucket = bucket(rank);
        return rank <= (bucket == 0 ? 0 : ends[bucket - 1]) ? leasts[bucket] : mosts[bucket];
    }
}
