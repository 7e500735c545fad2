package terrane.frontend.protocol.tcp;

import terrane.core.Address;
import terrane.core.access.Protection;

import java.util.Set;

/// The settings of a port besides that of HTTP.
///
/// @param bind where it listens; port 0 for any
/// @param protection how clients are treated while there are no users
/// @param switches of `SessionVariables` that are on when a session begins
public record PortConfig(Address bind, Protection protection, Set<String> switches) {
    public PortConfig(Address bind, Protection protection) {
        this(bind, protection, Set.of());
    }
}
