package terrane.core;

import java.util.Optional;

/// Tells a node whether the services that it depends on work, for its `/ready`.
@FunctionalInterface
public interface Readiness {
    Readiness ALWAYS = Optional::empty;

    /// May block for some seconds.
    ///
    /// @return why the node is not ready; empty if it is
    Optional<TerraneException> failure() throws InterruptedException;

    /// Asks `other` only if this has no failure.
    default Readiness and(Readiness other) {
        return () -> {
            var first = failure();
            return first.isPresent() ? first : other.failure();
        };
    }
}
