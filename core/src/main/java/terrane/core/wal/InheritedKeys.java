package terrane.core.wal;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.partition.PartitionExpr;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.RepartitionCodec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The idempotency keys of the regions that a region has replaced, and of their ancestors. A key of
/// an ancestor means that all of its rows within that ancestor's share are applied. Immutable.
public final class InheritedKeys {
    public static final InheritedKeys NONE = new InheritedKeys(List.of());

    /// The parents' own keys are always kept, older ones up to this number in all.
    private static final int KEYS_MAX = 2 * IdempotencyWindow.KEYS_MAX;

    private static final int ANCESTORS_MAX = 128;

    private final List<Window> windows;

    /// The keys of one ancestor.
    public static final class Window {
        private final Ancestry.Parent ancestor;
        private final IdempotencyWindow keys;

        /// @param keys must not change any more
        public Window(Ancestry.Parent ancestor, IdempotencyWindow keys) {
            this.ancestor = ancestor;
            this.keys = keys;
        }

        private Window withoutContent() {
            var copy = IdempotencyWindow.of(keys.image());
            copy.forgetContent();
            return new Window(ancestor, copy);
        }

        private List<Object> value() {
            return List.of(ancestor, keys.image());
        }
    }

    /// An earlier attempt of a write, whose outcome is unknown.
    ///
    /// @param since the end of that region's log before the attempt
    public record Attempt(RegionId region, WalOffset since) {}

    private InheritedKeys(List<Window> windows) {
        this.windows = List.copyOf(windows);
    }

    /// @param older what each parent had inherited itself
    public static InheritedKeys of(List<Window> parents, List<InheritedKeys> older) {
        var kept = new ArrayList<>(parents);
        long count = parents.stream().mapToLong(window -> window.keys.size()).sum();
        var candidates =
                older.stream()
                        .flatMap(each -> each.windows.stream())
                        // Younger regions have higher numbers. Of two copies, one may have lost
                        // keys to a TRUNCATE.
                        .sorted(
                                Comparator.comparing((Window window) -> window.ancestor.region())
                                        .reversed()
                                        .thenComparingInt(window -> window.keys.size()))
                        .toList();
        for (var window : candidates) {
            if (kept.getLast().ancestor.region().equals(window.ancestor.region())) {
                continue;
            }
            count += window.keys.size();
            if (count > KEYS_MAX || kept.size() >= ANCESTORS_MAX) {
                break;
            }
            kept.add(window);
        }
        return new InheritedKeys(kept);
    }

    public boolean isEmpty() {
        return windows.isEmpty();
    }

    /// The shares in which the rows of a key are applied.
    public List<PartitionExpr> sharesWith(IdempotencyKey key) {
        var shares = new ArrayList<PartitionExpr>(0);
        for (var window : windows) {
            if (window.keys.find(key).isPresent()) {
                shares.add(window.ancestor.share());
            }
        }
        return shares;
    }

    /// The shares of the ancestors that are younger than all that have a key.
    public List<PartitionExpr> sharesAfter(IdempotencyKey key) {
        int youngest =
                windows.stream()
                        .filter(window -> window.keys.find(key).isPresent())
                        .mapToInt(window -> window.ancestor.region().number())
                        .max()
                        .orElse(-1);
        return windows.stream()
                .filter(window -> window.ancestor.region().number() > youngest)
                .map(window -> window.ancestor.share())
                .toList();
    }

    /// Whether [#sharesWith] tells for certain what became of an attempt.
    public boolean knows(IdempotencyKey key, Attempt attempt) {
        return windows.stream()
                .anyMatch(window ->
                        window.ancestor.region().equals(attempt.region())
                                && (!attempt.since().isBelow(window.keys.floor())
                                        || window.keys.find(key).isPresent()));
    }

    /// See [IdempotencyWindow#forgetContent].
    public InheritedKeys withoutContent() {
        return new InheritedKeys(windows.stream().map(Window::withoutContent).toList());
    }

    public void encode(ByteWriter out) {
        out.list(
                windows,
                (o, window) -> {
                    RepartitionCodec.parent(o, window.ancestor);
                    window.keys.image().encode(o);
                });
    }

    public static InheritedKeys decode(ByteReader in) {
        return new InheritedKeys(
                in.list(each ->
                        new Window(
                                RepartitionCodec.parent(each),
                                IdempotencyWindow.of(IdempotencyWindow.Image.decode(each)))));
    }

    private List<List<Object>> value() {
        return windows.stream().map(Window::value).toList();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof InheritedKeys that && value().equals(that.value()));
    }

    @Override
    public int hashCode() {
        return value().hashCode();
    }
}
