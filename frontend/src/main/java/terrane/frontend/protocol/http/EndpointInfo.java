package terrane.frontend.protocol.http;

import terrane.core.access.Audience;

/// An endpoint, and who may use it.
public record EndpointInfo(String method, String path, Audience audience) {}
