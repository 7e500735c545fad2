package terrane.core.partition;

import terrane.core.table.Column;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;

import java.util.HexFormat;

/// A condition on partition columns, as in `host >= 'h' AND host < 'q'`.
public sealed interface PartitionExpr {
    /// Both hold.
    record And(PartitionExpr lhs, PartitionExpr rhs) implements PartitionExpr {}

    /// At least one holds.
    record Or(PartitionExpr lhs, PartitionExpr rhs) implements PartitionExpr {}

    /// A column compared with a constant. A null compares as smaller than every constant.
    record Comparison(String column, Operator operator, Literal value) implements PartitionExpr {}

    /// The series or batches whose [PartitionHash] lies in a range. It is never a part of another
    /// expression.
    ///
    /// @param first unsigned, as is `last`; both belong to the range
    record HashRange(PartitionHash hash, long first, long last) implements PartitionExpr {
        /// All series of any table.
        public static final HashRange ALL = of(PartitionHash.OF_ALL_TAGS);

        /// The whole range of a hash.
        public static HashRange of(PartitionHash hash) {
            return new HashRange(hash, 0, -1);
        }

        public boolean isAll() {
            return first == 0 && last == -1;
        }

        public boolean contains(long point) {
            return overlaps(point, point);
        }

        public boolean overlaps(long from, long to) {
            return Long.compareUnsigned(from, last) <= 0 && Long.compareUnsigned(first, to) <= 0;
        }

        /// The first point of the upper half. The range has at least two points.
        public long middle() {
            long middle = first + ((last - first) >>> 1) + 1;
            long coarse = middle & ~PartitionHash.SERIES_BITS;
            return Long.compareUnsigned(coarse, first) > 0 ? coarse : middle;
        }

        /// For people, as in `hash(host) 80000000..bfffffff`.
        public String describe(TableSchema schema) {
            boolean isCoarse = (int) first == 0 && (int) last == -1;
            int digits = isCoarse ? 8 : 16;
            String lead = schema.column(hash.leadId()).map(Column::name).orElse("");
            return "%s %s..%s"
                    .formatted(
                            hash.isOfBatches() ? "batches" : "hash(" + lead + ")",
                            HexFormat.of().toHexDigits(first).substring(0, digits),
                            HexFormat.of().toHexDigits(last).substring(0, digits));
        }
    }

    /// The comparisons, with the words of the route document.
    enum Operator {
        EQ("Eq", "="),
        NOT_EQ("NotEq", "<>"),
        LT("Lt", "<"),
        LT_EQ("LtEq", "<="),
        GT("Gt", ">"),
        GT_EQ("GtEq", ">=");

        private final String label;
        private final String symbol;

        Operator(String label, String symbol) {
            this.label = label;
            this.symbol = symbol;
        }

        /// As the route document has it.
        public String label() {
            return label;
        }

        /// As SQL has it.
        public String symbol() {
            return symbol;
        }
    }
}
