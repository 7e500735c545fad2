package terrane.query.plan;

import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.Windows;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.duckdb.function.PartialFunctions;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A SELECT in which each mention of a table has become a piece that regions compute.
///
/// @param sql the rest in DuckDB's SQL, over the relations of the pieces
/// @param shared results that are computed once, for several readers
/// @param leavesWindows whether DuckDB computes one
public record CutSelect(
        String sql,
        List<Piece> pieces,
        List<Shared> shared,
        Optional<Guess> guess,
        boolean leavesWindows) {
    /// See [#partName].
    public static final String PART_PREFIX = "__partial_";

    public CutSelect {
        pieces = List.copyOf(pieces);
        shared = List.copyOf(shared);
    }

    public CutSelect at(StatementTime time) {
        return new CutSelect(
                time.fill(sql),
                pieces.stream().map(piece -> piece.at(time)).toList(),
                shared.stream()
                        .map(each -> new Shared(each.relation(), each.query().at(time)))
                        .toList(),
                guess.map(each -> each.at(time)),
                leavesWindows);
    }

    public boolean hasWindows() {
        return pieces.stream().anyMatch(piece -> piece.request().servesWindows());
    }

    /// See [terrane.core.FormatLevel#SORTED_WINDOWS].
    public boolean needsSortingLevel() {
        return windows()
                .flatMap(each -> each.functions().stream())
                .anyMatch(each -> each.sorts() || each.second().isPresent());
    }

    /// How many window functions the scans compute.
    public int windowCount() {
        return windows().mapToInt(each -> each.functions().size()).sum();
    }

    private Stream<Windows> windows() {
        return pieces.stream().flatMap(piece -> piece.request().windows().stream());
    }

    /// Whether a partition of a window may lie in several regions, and is not one bucket of some
    /// series.
    public boolean maySplitLargePartitions() {
        return pieces.stream()
                .anyMatch(piece ->
                        piece.request()
                                .windows()
                                .filter(each -> each.buckets().isEmpty() || each.tagIds().isEmpty())
                                .filter(each ->
                                        !piece.table()
                                                .keepsTogether(
                                                        tag -> each.tagIds().contains(tag.id())))
                                .isPresent());
    }

    /// Whether neither a scan nor DuckDB holds all rows for a window.
    public boolean sparesWindows() {
        return !hasWindows() && !hasUnfilteredRows();
    }

    public boolean hasBuckets() {
        return pieces.stream().anyMatch(piece -> piece.request().hasBuckets());
    }

    /// See [PieceRequest#bucketTags].
    public boolean mayHaveBuckets() {
        return pieces.stream()
                .anyMatch(piece -> !piece.request().bucketTags(piece.table().schema()).isEmpty());
    }

    public boolean readsLabels() {
        return pieces.stream().anyMatch(piece -> piece.request().readsLabels());
    }

    /// Whether all pieces are of physical tables, and one sends [PieceRequest#labels].
    public boolean hasOnlyLabeledRows() {
        return pieces.stream().allMatch(piece -> piece.table().isPhysical())
                && pieces.stream().anyMatch(piece -> !piece.request().labels().isEmpty());
    }

    /// See [terrane.core.FormatLevel#TEXTS].
    public boolean needsTextLevel() {
        return pieces.stream()
                .anyMatch(piece -> piece.request().hasTextFunctions() || piece.hasTopOfFields());
    }

    /// See [terrane.core.FormatLevel#SKETCHES].
    public boolean needsSketchLevel() {
        return hasLookups()
                || pieces.stream()
                        .map(Piece::request)
                        .anyMatch(request ->
                                request.hasSketches()
                                        || request.lookupSizes().findAny().isPresent()
                                        || request.hasWindowPercentiles()
                                        || request.hasMathCalls()
                                        || request.hasDraws());
    }

    private boolean hasLookups() {
        return meanings().anyMatch(Meaning.Lookup.class::isInstance);
    }

    /// Whether another cut may find [Meaning.Classes].
    public boolean mayHaveClasses() {
        return pieces.stream().anyMatch(piece -> piece.request().mayBeCutAgain());
    }

    public boolean hasJoinByTime() {
        return meanings().anyMatch(Meaning::isOfTimes);
    }

    /// See [terrane.core.FormatLevel#PERIODS].
    public boolean takesPeriods() {
        return hasJoinByTime() || meanings().anyMatch(Meaning.Cells.class::isInstance);
    }

    /// See [terrane.core.FormatLevel#PERIODS].
    public boolean readsCalendar() {
        return pieces.stream().anyMatch(piece -> piece.request().readsCalendar())
                || meanings().flatMap(Meaning::expressions).anyMatch(RowExpr::readsCalendar);
    }

    public boolean hasNearestRows() {
        return meanings().anyMatch(Meaning.Nearest.class::isInstance);
    }

    private Stream<Meaning> meanings() {
        return pieces.stream()
                .flatMap(piece -> piece.givens().stream())
                .map(ConstantQuery::meaning);
    }

    /// The relations of the pieces that only list values of tags for the scans of others. Nothing
    /// stands above them that a scan could compute, so no other cut makes them smaller.
    public Set<String> tagLists() {
        return pieces.stream()
                .flatMap(piece -> piece.givens().stream())
                .flatMap(given -> given.query().needs().stream())
                .filter(name ->
                        pieces.stream()
                                .anyMatch(each -> each.relation().equals(name) && each.listsTags()))
                .collect(Collectors.toUnmodifiableSet());
    }

    public long groupedPieceCount() {
        return pieces.stream()
                .filter(each -> each.request().shape() instanceof Shape.Grouped)
                .count();
    }

    public boolean hasRanks() {
        return pieces.stream().anyMatch(piece -> piece.request().hasRanks());
    }

    public boolean hasTopOfSpans() {
        return pieces.stream().anyMatch(piece -> piece.request().hasTopOfSpans());
    }

    /// Asks for all rows instead of the first ones of each span.
    public CutSelect withoutTopOfSpans() {
        var others =
                pieces.stream()
                        .map(piece -> piece.request().hasTopOfSpans() ? piece.withAllRows() : piece)
                        .toList();
        return new CutSelect(sql, others, shared, guess, leavesWindows);
    }

    /// Whether no piece has more than so many first rows of a region or of a group.
    public boolean hasOnlyFirstRows(long countMax) {
        return pieces.stream()
                .allMatch(piece ->
                        switch (piece.request().shape()) {
                            case Shape.Top top -> top.count() <= countMax;
                            case Shape.TopOfGroups groups -> groups.top().count() <= countMax;
                            case Shape.Grouped _, Shape.Filtered _ -> false;
                        });
    }

    /// Whether a piece has all rows of some times.
    public boolean hasUnfilteredRows() {
        return pieces.stream()
                .anyMatch(piece -> {
                    var request = piece.request();
                    int timeId = piece.table().schema().timeIndex().id();
                    return request.shape() instanceof Shape.Filtered
                            && request.rows().predicates().isEmpty()
                            && request.filters().stream()
                                    .allMatch(filter ->
                                            !piece.isGivenByOthers(filter)
                                                    && filter.columnIds()
                                                            .allMatch(id -> id == timeId));
                });
    }

    /// Fails if the first try does.
    public CutSelect withoutSecondTry() {
        var only = guess.map(old -> new Guess(old.relation(), old.shape(), old.check(), false));
        return new CutSelect(sql, pieces, shared, only, leavesWindows);
    }

    public CutSelect withoutFirstTry() {
        return new CutSelect(sql, pieces, shared, Optional.empty(), leavesWindows);
    }

    /// Whether a scan is narrowed by other relations, which no other method does.
    public boolean isNarrowedLate() {
        return pieces.stream()
                .flatMap(piece -> piece.givens().stream())
                .anyMatch(given ->
                        !given.query().needs().isEmpty()
                                || !(given.meaning() instanceof Meaning.Scalar));
    }

    /// A first try, in which one piece has only its first rows.
    ///
    /// @param check gives true if these were enough
    /// @param hasSecondTry if not, the piece would be its whole table, and another method answers
    public record Guess(String relation, Shape.Top shape, String check, boolean hasSecondTry) {
        public Piece apply(Piece piece) {
            return piece.relation().equals(relation) ? piece.as(shape) : piece;
        }

        private Guess at(StatementTime time) {
            return new Guess(relation, shape, time.fill(check), hasSecondTry);
        }
    }

    /// One that DuckDB runs before the rest.
    ///
    /// @param needs the relations of the pieces and shared results that it reads
    public record Query(String sql, Set<String> needs) {
        /// @param done the relations that exist
        public boolean isReady(Set<String> done) {
            return done.containsAll(needs);
        }

        private Query at(StatementTime time) {
            return new Query(time.fill(sql), needs);
        }
    }

    /// A temporary table with the rows of a query.
    public record Shared(String relation, Query query) {}

    /// @param relation has the named columns and those of the request, in the table's order, and
    ///   then the columns of the partial aggregates and of the labels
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

        /// Whether it asks for the first rows for each value of a field.
        public boolean hasTopOfFields() {
            return request.shape() instanceof Shape.TopOfGroups groups
                    && table.schema().fields().stream()
                            .anyMatch(field -> groups.columnIds().contains(field.id()));
        }

        public boolean hasTopOfPeriods() {
            return request.shape() instanceof Shape.TopOfGroups && request.hasPeriodGroups();
        }

        private boolean listsTags() {
            return LastRowPiece.of(request, table.schema()).isPresent()
                    && (request.windows().isPresent()
                            || (request.shape() instanceof Shape.Grouped each
                                    && each.partials().isEmpty()))
                    && table.schema().fields().stream()
                            .noneMatch(field -> request.rows().columnIds().contains(field.id()));
        }

        private boolean isGivenByOthers(RowExpr filter) {
            return filter instanceof RowExpr.Given(int index)
                    && !(givens.get(index).meaning() instanceof Meaning.Cells);
        }

        /// The constants that need other relations than these.
        public List<ConstantQuery> missing(Set<String> done) {
            return givens.stream().filter(given -> !given.query().isReady(done)).toList();
        }

        /// One that has only the times of the rows that this reads, up to a limit.
        public Piece withSomeTimes(long limit) {
            var rows = request.rows();
            var time = List.of(table.schema().timeIndex().id());
            var some = new ScanRequest(time, rows.times(), rows.predicates(), limit);
            return with(new PieceRequest(some, request.filters(), new Shape.Filtered()), givens);
        }

        /// A piece with the same partitions of windows, no functions, and one group.
        public Piece withOnlyPartitions() {
            var windows = request.windows().orElseThrow();
            var bare = new Windows(windows.tagIds(), windows.filters(), List.of(), false);
            var filters = request.filters().stream().filter(windows::keepsPartitions).toList();
            var rows = withSomeTimes(ScanRequest.NO_LIMIT).request.rows();
            var one = new Shape.Grouped(List.of(), Optional.empty(), List.of());
            return with(new PieceRequest(rows, filters, one, Optional.of(bare)), givens);
        }

        /// Itself, unless it asks for first rows.
        public Piece withAllRows() {
            return switch (request.shape()) {
                case Shape.Top _, Shape.TopOfGroups _ -> as(new Shape.Filtered());
                case Shape.Grouped _, Shape.Filtered _ -> this;
            };
        }

        private Piece at(StatementTime time) {
            return with(request, givens.stream().map(given -> given.at(time)).toList());
        }

        private Piece as(Shape shape) {
            return with(request.withShape(shape), givens);
        }

        public Piece with(PieceRequest other, List<ConstantQuery> constants) {
            return new Piece(relation, table, namedIds, other, partTypes, constants, reason);
        }
    }

    /// The column that has one of [PieceRequest#labels].
    public static String labelName(int index) {
        return "__label_" + index;
    }

    public static String partName(int index) {
        return PART_PREFIX + index;
    }

    /// Computes a [RowExpr.Given] when the statement runs: from `now()`, a subquery or the partner
    /// of a join.
    ///
    /// @param isOfSmaller false if that partner seems to have more rows than the piece
    public record ConstantQuery(Query query, Meaning meaning, boolean isOfSmaller) {
        private ConstantQuery at(StatementTime time) {
            return new ConstantQuery(query.at(time), meaning, isOfSmaller);
        }
    }

    /// What the result of a [ConstantQuery] stands for.
    public sealed interface Meaning {
        /// Whether a piece is right without it, though larger.
        default boolean isOptional() {
            return switch (this) {
                case Scalar _, Lookup _, RepeatedKeys _ -> false;
                case Values values -> !values.isNeeded();
                case LabelValues _, Numbers _, Times _, Cells _, Nearest _, Period _, Classes _ ->
                        true;
            };
        }

        /// Whether each row has keys as those of a [Lookup] do, and then a number for each
        /// [TimeValue].
        default boolean isOfTimes() {
            return this instanceof Times || this instanceof Nearest || this instanceof Period;
        }

        /// One row has it as a text.
        ///
        /// @param scale how many digits behind the point an integer counts; empty for a double
        record Scalar(OptionalInt scale) implements Meaning {}

        /// A [RowExpr.Lookup]. Each row has the keys and then the value, as texts.
        ///
        /// @param scale as that of a [Scalar]
        record Lookup(List<Key> keys, OptionalInt scale) implements Meaning {
            /// @param scale as that of a [Scalar]; empty for a text
            public record Key(RowExpr own, OptionalInt scale) {}
        }

        /// A lookup that may stand for some keys of a piece's groups. Each row has the keys of a
        /// [Lookup], and the name of their class. The request is right without it too.
        ///
        /// @param tags those keys. One is spared only if all classes that name it are used
        /// @param isListed whether the query reads the table itself, so that a series without a
        ///   class is newer, and must be left out
        record Classes(List<Lookup.Key> keys, List<RowExpr> tags, boolean isListed)
                implements Meaning {}

        /// The piece is right only if the query has no row. Its windows stood above a join.
        record RepeatedKeys() implements Meaning {}

        /// The filter that a column has one of the values.
        ///
        /// @param isNeeded if not, the rest tests a condition that implies it, and it may be left
        ///   out. Only then can the column be of integers
        /// @param hasNull whether a null among them lets nulls pass
        record Values(int columnId, boolean isNeeded, boolean hasNull) implements Meaning {}

        /// A filter that the rest implies: a label of a physical table has one of the values.
        ///
        /// @param hasNull whether a null among them lets series without the label pass
        record LabelValues(String label, boolean hasNull) implements Meaning {}

        /// A filter that the rest implies: the time lies between the values of a row with its keys.
        ///
        /// @param isRange whether it is compared by inequalities alone
        record Times(List<Lookup.Key> keys, TimeValue lower, TimeValue upper, boolean isRange)
                implements Meaning {}

        /// A filter that the statement implies: the time lies in a cell that a [CellSearch] finds.
        /// The query lacks a FROM clause before it, and selects the cells that may pass.
        ///
        /// @param slackSeconds by which the first and the last time lie outside of their cell
        record Cells(long slackSeconds, Instant present) implements Meaning {}

        /// A filter for a table of which each row needs only the rows next to its value, as in an
        /// ASOF join.
        ///
        /// @param isEarlier whether these are the last ones before it
        /// @param groups if present, only so many rows of each count
        record Nearest(
                List<Lookup.Key> keys,
                TimeValue value,
                boolean isEarlier,
                int count,
                Optional<Groups> groups)
                implements Meaning {
            /// @param columnIds have one value in a group
            /// @param conditionCount of the conditions that read these, among them those of the
            ///   keys
            public record Groups(List<Integer> columnIds, int conditionCount) {}
        }

        /// What the scan computes to use the result.
        default Stream<RowExpr> expressions() {
            List<Lookup.Key> keys =
                    switch (this) {
                        case Lookup lookup -> lookup.keys();
                        case Classes classes -> classes.keys();
                        case Times times -> times.keys();
                        case Nearest nearest -> nearest.keys();
                        case Period period -> period.keys();
                        case Scalar _,
                                Values _,
                                LabelValues _,
                                Cells _,
                                Numbers _,
                                RepeatedKeys _ ->
                                List.of();
                    };
            return this instanceof Numbers numbers
                    ? Stream.of(numbers.field())
                    : keys.stream().map(Lookup.Key::own);
        }

        /// A key of groups whose times compare alike with the values of each row with their keys.
        record Period(List<Lookup.Key> keys, List<TimeValue> values) implements Meaning {}

        /// A filter on a field that the rest implies. A row has the least and the greatest of some
        /// numbers as texts, or nulls; and with a tag, the value of it for which these hold.
        ///
        /// @param field as a double
        record Numbers(RowExpr field, boolean hasLower, boolean hasUpper, OptionalInt tagId)
                implements Meaning {}
    }

    /// @param scale as that of a [Meaning.Scalar]
    /// @throws ArithmeticException if it does not fit into 64 bits
    public static RowExpr constant(String number, OptionalInt scale) {
        return scale.isEmpty()
                ? new RowExpr.RealValue(PartialFunctions.parse(number))
                : new RowExpr.WholeValue(
                        new BigDecimal(number).movePointRight(scale.getAsInt()).longValueExact());
    }
}
