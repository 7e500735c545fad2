package terrane.query.sql.analyze;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// A value that is computed when it is first needed. For one thread.
final class Lazy<T> implements Supplier<T> {
    private final Supplier<T> source;
    private @Nullable T value;

    Lazy(Supplier<T> source) {
        this.source = source;
    }

    @Override
    public T get() {
        if (value == null) {
            value = source.get();
        }
        return value;
    }
}
