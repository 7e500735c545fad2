package terrane.engine.storage;

import terrane.core.TerraneException;

/// Marks, as the cause of a [TerraneException.Unavailable], that the store has not carried a
/// request out and will not until an operator changes credentials, permissions or settings.
public final class StorageDeniedException extends Exception {
    private static final long serialVersionUID = 1L;

    public StorageDeniedException(Throwable reply) {
        super("the store denied the request", reply);
    }

    public static boolean isCauseOf(TerraneException e) {
        return e.getCause() instanceof StorageDeniedException;
    }
}
