package terrane.core.rows;

import org.jspecify.annotations.Nullable;

import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.tags.SeriesTag;

import java.util.List;

/// Computes the points of the series of a batch, a memtable or a file. It hashes each value of a
/// tag once, and only if it is needed. For one thread.
public final class SeriesPoints {
    private final PartitionHash hash;
    private final List<? extends SeriesTag> tags;
    private final @Nullable SeriesTag lead;

    /// By tag and code; 0 until it is computed.
    private final long[][] hashes;

    private final long[] leads;

    /// @param tags one that is missing is null in all series
    public SeriesPoints(PartitionHash hash, List<? extends SeriesTag> tags) {
        this.hash = hash;
        this.tags = tags;
        this.lead =
                tags.stream()
                        .filter(tag -> tag.columnId() == hash.leadId())
                        .findFirst()
                        .orElse(null);
        this.hashes = new long[tags.size()][];
        this.leads = new long[lead == null ? 0 : lead.valueCount()];
    }

    public long of(int series) {
        return hasLead()
                ? PartitionHash.point(ofLead(series), sum(series))
                : PartitionHash.point(sum(series));
    }

    /// Looks at the other tags only if the range ends within the lead's value.
    public boolean isIn(PartitionExpr.HashRange range, int series) {
        if (hasLead()) {
            long lowest = ofLead(series);
            long highest = lowest | PartitionHash.SERIES_BITS;
            if (!range.overlaps(lowest, highest)) {
                return false;
            }
            if (range.contains(lowest) && range.contains(highest)) {
                return true;
            }
        }
        return range.contains(of(series));
    }

    /// A point with the same upper half as that of the series.
    long coarse(int series) {
        return hasLead() ? ofLead(series) : of(series);
    }

    private boolean hasLead() {
        return hash.leadId() != PartitionHash.NO_LEAD;
    }

    private long ofLead(int series) {
        int at = lead == null ? -1 : lead.codes()[series] - 1;
        if (lead == null || at < 0) {
            return 0;
        }
        if (leads[at] == 0) {
            leads[at] = hash.ofLead(lead.value(at));
        }
        return leads[at];
    }

    private long sum(int series) {
        long sum = 0;
        for (int i = 0; i < hashes.length; i++) {
            var tag = tags.get(i);
            int at = tag.codes()[series] - 1;
            if (at < 0) {
                continue;
            }
            if (hashes[i] == null) {
                hashes[i] = new long[tag.valueCount()];
            }
            if (hashes[i][at] == 0) {
                hashes[i][at] = PartitionHash.ofTag(tag.columnId(), tag.value(at));
            }
            sum += hashes[i][at];
        }
        return sum;
    }
}
