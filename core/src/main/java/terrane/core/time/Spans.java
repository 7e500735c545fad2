package terrane.core.time;

/// Divides the times of a column into spans.
public interface Spans {
    /// The first time of a time's span.
    long of(long time);

    /// The last time of a time's span.
    long last(long time);
}
