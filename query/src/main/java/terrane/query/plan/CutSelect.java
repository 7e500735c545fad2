package terrane.query.plan;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.duckdb.function.PartialFunctions;

import java.math.BigDecimal;
import java.util.List;
import java.util.OptionalInt;

/// A SELECT in which each mention of a table has become a piece that regions compute.
///
/// @param sql what is left for DuckDB, over the relations of the pieces
/// @param pieces each comes behind those that its constants read
public record CutSelect(String sql, List<Piece> pieces) {
    public CutSelect {
        pieces = List.copyOf(pieces);
    }

    /// @param relation has the named columns and those of the request, in the table's order, and
    ///   then the columns of the partial aggregates
    /// @param namedIds the columns that the statement may name; they are null unless the request
    ///   has them
    /// @param partTypes of these columns, whose names are [#partName]
    /// @param givens by [RowExpr.Given#index]
    /// @param reason why the piece is not larger
    public record Piece(
            String relation,
            Table table,
            List<Integer> namedIds,
            PieceRequest request,
            List<ColumnType> partTypes,
            List<ConstantQuery> givens,
            String reason) {
        public Piece {
            partTypes = List.copyOf(partTypes);
            givens = List.copyOf(givens);
        }

        public Piece with(PieceRequest other, List<ConstantQuery> constants) {
            return new Piece(relation, table, namedIds, other, partTypes, constants, reason);
        }
    }

    public static String partName(int index) {
        return "__partial_" + index;
    }

    /// Computes a constant when the statement runs: one of `now()`, or of a subquery.
    ///
    /// @param sql has one row with a number as text, or the texts for `tagId`
    /// @param scale how many digits behind the point an integer counts; empty for a double
    /// @param tagId if present, it stands for a filter: this tag has one of the texts
    public record ConstantQuery(String sql, OptionalInt scale, OptionalInt tagId) {}

    /// @param scale as that of a [ConstantQuery]
    /// @throws ArithmeticException if it does not fit into 64 bits
    public static RowExpr constant(String number, OptionalInt scale) {
        return scale.isEmpty()
                ? new RowExpr.RealValue(PartialFunctions.parse(number))
                : new RowExpr.WholeValue(
                        new BigDecimal(number).movePointRight(scale.getAsInt()).longValueExact());
    }
}
