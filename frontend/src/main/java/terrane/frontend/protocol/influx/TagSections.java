package terrane.frontend.protocol.influx;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;

import java.util.Arrays;

/// The tags of the last batches as bytes. Clients send the same series again and again, so the next
/// batch often has the same. Not thread-safe.
final class TagSections {
    /// The tags of some 400,000 series.
    private static final long BYTES_MAX = HeapLimit.of(8L << 20, 96);

    /// A client with 100,000 hosts has 20 different requests of 5,000 rows, and each of them has a
    /// batch for each region.
    private static final int SECTIONS_MAX = 1_024;

    /// In how many places a section may be.
    private static final int CHOICES = 4;

    private final @Nullable Section[] sections = new Section[SECTIONS_MAX];

    /// The hashes of sections that came once. Most of those that come once never come again, so
    /// only the second time they are kept.
    private final int[] seen = new int[4 * SECTIONS_MAX];

    private long sizeBytes;
    private int replaced;

    private record Section(KnownTable table, int[] series, byte[] tags) {
        private long sizeBytes() {
            return 4L * series.length + tags.length;
        }
    }

    /// @param series by their numbers in the table, in the order of the batch
    byte @Nullable [] find(KnownTable table, int[] series) {
        int hash = hash(series);
        for (int i = 0; i < CHOICES; i++) {
            var section = sections[place(hash, i)];
            if (section != null
                    && section.table == table
                    && Arrays.equals(section.series, series)) {
                return section.tags;
            }
        }
        return null;
    }

    /// Whether to [#add] the section, which [#find] has not found.
    boolean isWorthKeeping(int[] series) {
        int hash = hash(series);
        int place = hash & (seen.length - 1);
        boolean cameBefore = seen[place] == hash;
        seen[place] = hash;
        return cameBefore;
    }

    void add(KnownTable table, int[] series, byte[] tags) {
        var section = new Section(table, series, tags);
        if (sizeBytes + section.sizeBytes() > BYTES_MAX) {
            clear();
        }
        if (section.sizeBytes() > BYTES_MAX) {
            return;
        }
        int hash = hash(series);
        int place = place(hash, replaced++ & (CHOICES - 1));
        for (int i = 0; i < CHOICES; i++) {
            if (sections[place(hash, i)] == null) {
                place = place(hash, i);
            }
        }
        var old = sections[place];
        sizeBytes += section.sizeBytes() - (old == null ? 0 : old.sizeBytes());
        sections[place] = section;
    }

    private static int hash(int[] series) {
        int hash = Arrays.hashCode(series);
        return hash ^ (hash >>> 16);
    }

    private static int place(int hash, int choice) {
        return (hash + choice) & (SECTIONS_MAX - 1);
    }

    void clear() {
        Arrays.fill(sections, null);
        sizeBytes = 0;
    }
}
