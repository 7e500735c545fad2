package terrane.query.propose;

/// What the text of a cell looks like.
enum CellKind {
    INTEGER,
    /// A number with a point or an exponent, NaN or an infinity.
    REAL,
    BOOLEAN,
    DATE,
    TIMESTAMP,
    /// An object or array of a JSON file.
    DOCUMENT,
    /// A number with a comma or with groups of digits, for which no option was given.
    LOCAL_NUMBER,
    /// A day or a time whose order of day and month no option has given.
    LOCAL_TIME,
    /// Such as `N/A`.
    PLACEHOLDER,
    /// Digits that a number would change, such as `007` or `+4930123456`.
    CODE,
    TEXT
}
