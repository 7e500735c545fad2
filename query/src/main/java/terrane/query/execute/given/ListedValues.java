package terrane.query.execute.given;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.LabelTerms;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.query.plan.CutSelect.Meaning;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// The values of a query, of which a column of a piece must have one.
///
/// @param texts the distinct ones that are not null
/// @param isWhole false if there are too many to send
record ListedValues(List<String> texts, boolean hasNull, boolean isWhole) {
    /// Of all texts, with 16 more for each. A request has them twice.
    private static final int CHARS_MAX = 1 << 19;

    /// Of so many distinct values, not all fit.
    static final int ROWS_MAX = CHARS_MAX / 16 + 2;

    /// Longer numbers may not fit into a long.
    private static final int DIGITS_MAX = 18;

    /// In files without an index, each series is searched for each of them.
    private static final int LABEL_VALUES_MAX = 500;

    static ListedValues read(ResultSet rows) throws SQLException {
        var texts = new LinkedHashSet<String>();
        boolean hasNull = false;
        long chars = 0;
        int count = 0;
        for (; chars <= CHARS_MAX && rows.next(); count++) {
            String text = rows.getString(1);
            hasNull |= text == null;
            chars += text != null && texts.add(text) ? text.length() + 16 : 0;
        }
        boolean isWhole =
                chars <= CHARS_MAX && count < ROWS_MAX && rows.getMetaData().getColumnCount() == 1;
        return new ListedValues(List.copyOf(texts), hasNull, isWhole);
    }

    /// @throws TerraneException.Rejected with code UNSUPPORTED if another method must run the query
    RowExpr filter(Column column, Meaning.Values meaning) {
        if (!isWhole && meaning.isNeeded()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "a condition leaves too many values of a tag");
        }
        if (isEmpty(meaning.hasNull())) {
            return PieceConstants.FALSE;
        }
        if (!isWhole || column.type() != ColumnType.STRING) {
            return PieceConstants.TRUE;
        }
        var test = new RowExpr.TextTest(column.id(), RowExpr.TextRelation.EQUAL, texts);
        return passesNull(meaning) ? Operation.OR.of(Operation.IS_NULL.of(test), test) : test;
    }

    /// For the index of series.
    Optional<Predicate> predicate(Column column, Meaning.Values meaning) {
        boolean isText = column.type() == ColumnType.STRING;
        if (!isWhole
                || texts.isEmpty()
                || passesNull(meaning)
                || column.semantic() != Column.Semantic.TAG
                || (!isText && texts.stream().anyMatch(text -> text.length() > DIGITS_MAX))) {
            return Optional.empty();
        }
        var literals =
                texts.stream()
                        .<Literal>map(text ->
                                isText
                                        ? new Literal.Text(text)
                                        : new Literal.Whole(Long.parseLong(text)));
        return Optional.of(new Predicate.In(column.id(), literals.toList()));
    }

    Optional<Predicate> predicate(Meaning.LabelValues meaning) {
        return isWhole && texts.size() <= LABEL_VALUES_MAX && !(hasNull && meaning.hasNull())
                ? LabelTerms.predicate(meaning.label(), texts)
                : Optional.empty();
    }

    /// Whether no row can pass.
    boolean isEmpty(boolean doesNullCount) {
        return isWhole && texts.isEmpty() && !(hasNull && doesNullCount);
    }

    private boolean passesNull(Meaning.Values meaning) {
        return hasNull && meaning.hasNull();
    }
}
