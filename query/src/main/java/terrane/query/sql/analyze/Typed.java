package terrane.query.sql.analyze;

/// What the analysis knows of an expression or a column.
///
/// @param isWidened whether it is a time in microseconds that was computed from one of another
///   unit, so that an integer beside it could mean either unit
/// @param hasWordIndex whether it is a column with a FULLTEXT index
public record Typed(SqlType type, Role role, boolean isWidened, boolean hasWordIndex) {
    /// What its values are in the table that they come from.
    public enum Role {
        TIME_INDEX,
        /// A time that is computed from the time index, such as its bucket or its maximum.
        DERIVED_TIME,
        TAG,
        OTHER
    }

    static Typed plain(SqlType type) {
        return new Typed(type, Role.OTHER, false, false);
    }

    boolean isTime() {
        return role == Role.TIME_INDEX || role == Role.DERIVED_TIME;
    }

    Typed withType(SqlType other) {
        return new Typed(other, role, isWidened, hasWordIndex);
    }
}
