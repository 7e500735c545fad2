package terrane.query.value;

/// A [SqlValue] that [TypeCoercion] has converted to the type of a column.
public sealed interface TypedValue {
    record Null() implements TypedValue {}

    /// Integers, booleans (0 and 1), dates (days) and timestamps (in the type's unit since 1970).
    record Whole(long value) implements TypedValue {}

    /// Floating-point numbers of either width.
    record Real(double value) implements TypedValue {}

    /// UTF-8 of a string, or binary.
    record Bytes(byte[] value) implements TypedValue {}
}
