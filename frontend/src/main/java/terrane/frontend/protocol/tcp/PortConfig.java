package terrane.frontend.protocol.tcp;

import terrane.core.Address;
import terrane.core.access.Protection;

/// The settings of a port besides that of HTTP.
///
/// @param bind where it listens; port 0 for any
/// @param protection how clients are treated while there are no users
public record PortConfig(Address bind, Protection protection) {}
