package terrane.frontend;

import terrane.frontend.read.QueryService;
import terrane.frontend.write.WriteService;

/// Gives tests in other packages the services of a frontend.
public record FrontendParts(QueryService queries, WriteService writes) {
    public static FrontendParts of(FrontendServer frontend) {
        return new FrontendParts(frontend.services().queries(), frontend.services().writes());
    }
}
