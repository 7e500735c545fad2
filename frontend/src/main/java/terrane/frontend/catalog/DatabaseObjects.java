package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;

import java.time.Duration;
import java.util.stream.Stream;

/// The logical tables, views, flows and other objects in one database.
public record DatabaseObjects(String schema, CatalogCache cache, DdlClient ddl) {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(30);

    /// As many as one change takes at most.
    private static final int CHANGE_DROPS_MAX = 2_000;

    /// Of changes that others have outdated, and of further ones for what they have created.
    private static final int REPETITIONS_MAX = 100;

    /// Drops all of them. Each change has its own time, because a million logical tables take
    /// hundreds.
    ///
    /// @throws TerraneException.Unavailable if clients keep creating or changing them
    public void drop() throws InterruptedException {
        cache.refresh(REFRESH_TIMEOUT);
        long left = all().count();
        for (int repetitions = 0; repetitions < REPETITIONS_MAX; ) {
            var drops = all().limit(CHANGE_DROPS_MAX).map(CatalogObject.Replacement::drop).toList();
            if (drops.isEmpty()) {
                return;
            }
            var change = DdlClient.firstChange(drops);
            if (ddl.replace(change) && left > 0) {
                left -= change.size();
            } else {
                repetitions++;
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.OVERLOADED,
                "other clients change the database all the time; stop them, and try again");
    }

    private Stream<CatalogObject> all() {
        return cache.objectsIn(schema).filter(each -> !(each instanceof CatalogObject.Database));
    }
}
