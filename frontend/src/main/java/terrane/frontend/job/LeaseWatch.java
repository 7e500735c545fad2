package terrane.frontend.job;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Measures for how long objects of the catalog have not changed. A holder changes the object with
/// each renewal and counts from before it asks; the others count from when they see the change. So
/// a lease that is unchanged for longer than it is valid has expired. Thread-safe.
public final class LeaseWatch {
    private record Seen(CatalogObject object, long sinceNanos) {}

    private final Map<ObjectKey, Seen> seen = new ConcurrentHashMap<>();

    /// The time begins with the first call for this state of the object.
    public boolean isUnchangedFor(CatalogObject object, Duration time, long nowNanos) {
        var first =
                seen.merge(
                        object.key(),
                        new Seen(object, nowNanos),
                        (known, now) -> known.object().equals(object) ? known : now);
        return Duration.ofNanos(nowNanos - first.sinceNanos()).compareTo(time) >= 0;
    }

    /// Has the time of an object begin again.
    public void restart(ObjectKey key) {
        seen.remove(key);
    }

    /// Forgets all other objects.
    public void retain(Set<ObjectKey> keys) {
        seen.keySet().retainAll(keys);
    }
}
