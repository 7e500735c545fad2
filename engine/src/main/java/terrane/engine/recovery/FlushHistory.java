package terrane.engine.recovery;

import terrane.core.WalOffset;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.ObjectStore;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Tells from the versions of a region's manifest up to when its files have all writes. The latest
/// version alone does not: claims and compactions create versions too.
final class FlushHistory {
    /// Rows that come while a flush runs are not in its files.
    private static final Duration FLUSH_DURATION = Duration.ofMinutes(1);

    private final ObjectStore store;
    private final StoredRegion region;

    FlushHistory(ObjectStore store, StoredRegion region) {
        this.store = store;
        this.region = region;
    }

    /// @return by the storage's clock; empty if the versions that would tell are deleted
    Optional<Instant> completeUntil() throws InterruptedException {
        int last = firstWithOffsetOf(region.versions().size() - 1);
        if (last == 0) {
            return isVersion(0, 1) ? Optional.of(time(0)) : Optional.empty();
        }
        // If versions in between are deleted, the flush was in any of them.
        int flush = isVersion(last - 1, version(last) - 1) ? last : last - 1;
        var began = time(flush).minus(FLUSH_DURATION);
        int before = firstWithOffsetOf(last - 1);
        boolean isBeforeKnown =
                before == 0 ? isVersion(0, 1) : isVersion(before - 1, version(before) - 1);
        return Optional.of(isBeforeKnown ? Collections.max(List.of(began, time(before))) : began);
    }

    /// The index of the first version with the flushed offset of this one. Offsets only grow.
    private int firstWithOffsetOf(int index) throws InterruptedException {
        var offset = flushed(index);
        int low = 0;
        int high = index;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (flushed(middle).isBelow(offset)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// A version that was deleted since the list counts as the oldest.
    private WalOffset flushed(int index) throws InterruptedException {
        return index == region.versions().size() - 1
                ? region.manifest().flushed()
                : store.read(region.versions().get(index).name())
                        .map(bytes -> ManifestCodec.decode(bytes).flushed())
                        .orElse(WalOffset.ZERO);
    }

    private long version(int index) {
        var name = region.versions().get(index).name();
        return Long.parseLong(name.substring(name.lastIndexOf('/') + 1));
    }

    private boolean isVersion(int index, long version) {
        return version(index) == version;
    }

    private Instant time(int index) {
        return region.versions().get(index).modified();
    }
}
