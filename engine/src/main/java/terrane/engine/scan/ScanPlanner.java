package terrane.engine.scan;

import terrane.core.Quoting;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.duckdb.StreamEstimate;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.parquet.RangeReader;
import terrane.engine.region.ParquetColumns;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.text.WordSearch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates the SQL by which DuckDB scans one region. DuckDB itself reads the times in which a
/// single file has all rows, unless it is not local, or an index finds the few series that are
/// wanted. It gets the others from one [SeriesStream], which merges the versions of each row
/// (decision 0041).
///
/// Conditions on key and time are applied before merging, because all versions of a row have the
/// same key and time. Conditions on fields are applied after merging: otherwise an old version
/// could match although the newest does not.
final class ScanPlanner {
    private static final String NO_COLUMN = "NULL::BOOLEAN AS \"\u00a0\"";

    private final ScanRequest spec;
    private final TableSchema schema;
    private final List<StoredColumn> outputs;
    private final List<Predicate> keys;
    private final List<Predicate> fields;

    /// Those of `fields` for which the stream skips most rows. DuckDB would read them all.
    private final List<Predicate> searches;

    private final List<StoredColumn> plain;
    private final List<String> selects = new ArrayList<>();
    private final Optional<SeriesStream.Source> stream;

    /// @param number tells the region from the others of the query
    ScanPlanner(
            ScanRequest spec, RegionEngine.RegionSources region, int number, FileCaches caches) {
        this.spec = spec;
        this.schema = region.schema();
        this.outputs = RowScanner.columns(spec, schema).stream().map(StoredColumn::of).toList();
        this.keys = spec.predicates().stream().filter(p -> !isField(p.columnId())).toList();
        this.fields = spec.predicates().stream().filter(p -> isField(p.columnId())).toList();
        this.searches = fields.stream().filter(p -> WordSearch.of(p, schema).isPresent()).toList();
        SequencedSet<StoredColumn> needed = new LinkedHashSet<>(outputs);
        fields.forEach(predicate -> needed.add(stored(predicate.columnId())));
        this.plain = List.copyOf(needed);
        var slices = addFiles(region, SeriesSelector.of(SeriesRequest.of(spec, schema), caches));
        this.stream = slices.isEmpty() ? Optional.empty() : Optional.of(source(number, slices));
        stream.ifPresent(
                source -> selects.add("SELECT %s FROM %s".formatted(names(plain), source.name())));
    }

    /// Adds a SELECT for the times that DuckDB reads itself.
    ///
    /// @return the other times
    private List<SeriesSlice> addFiles(RegionEngine.RegionSources region, SeriesSelector selector) {
        var whole = new ArrayList<SourceFile>();
        var slices = new ArrayList<SeriesSlice>();
        for (var group : Overlap.groups(spec.times(), region.files(), region.memtables())) {
            boolean isUnique = schema.mergeMode() == MergeMode.APPEND || group.files().size() == 1;
            if (!isUnique
                    || !searches.isEmpty()
                    || keys.stream().anyMatch(Predicate.InShare.class::isInstance)
                    || !group.memtables().isEmpty()
                    || group.hasDeletes(region.memtables())
                    || group.files().stream().anyMatch(file -> RangeReader.Served.has(file.path()))
                    || isSelective(selector, group.files().getFirst())) {
                slices.addAll(
                        RowScanner.slices(group, region.memtables(), RowScanner.MEMTABLE_ROWS));
            } else if (group.hasWholeFiles(spec.times())) {
                whole.addAll(group.files());
            } else {
                selects.add(parquet(plain, group.files(), group.times()));
            }
        }
        if (!whole.isEmpty()) {
            selects.add(parquet(plain, whole, spec.times()));
        }
        return slices;
    }

    private static boolean isSelective(SeriesSelector selector, SourceFile file) {
        try {
            return selector.isSelective(file.file().name(), file.path());
        } catch (IOException e) {
            throw AggregateScanner.failure(e);
        }
    }

    private SeriesStream.Source source(int number, List<SeriesSlice> slices) {
        // A stream needs a column, also if its rows are only counted.
        var ids =
                plain.isEmpty()
                        ? List.of(schema.timeIndex().id())
                        : plain.stream().map(StoredColumn::id).toList();
        var rows =
                new ScanRequest(
                        ids,
                        spec.times(),
                        Stream.concat(keys.stream(), searches.stream()).toList(),
                        ScanRequest.NO_LIMIT);
        return new SeriesStream.Source(
                "__rows_" + number,
                SeriesRequest.of(rows, schema),
                RowScanner.columns(rows, schema),
                slices);
    }

    private StoredColumn stored(int id) {
        return StoredColumn.of(ParquetColumns.known(schema, id));
    }

    private boolean isField(int id) {
        return ParquetColumns.known(schema, id).semantic() == Column.Semantic.FIELD;
    }

    /// The stream that the SQL reads, if any.
    Optional<SeriesStream.Source> stream() {
        return stream;
    }

    /// @return empty if no row has the times of the scan
    String sql() {
        if (selects.isEmpty()) {
            return "";
        }
        var found = select(names(outputs));
        return outputs.isEmpty() ? "SELECT count(*) FROM (" + found + ")" : found;
    }

    /// As [#sql], with the names that users give the columns. Without columns the rows have one
    /// that no statement names.
    String relation() {
        var names =
                outputs.stream()
                        .map(column -> column.name() + " AS " + userName(column))
                        .collect(Collectors.joining(", "));
        return selects.isEmpty()
                ? "SELECT %s WHERE false".formatted(nulls())
                : select(names.isEmpty() ? NO_COLUMN : names);
    }

    /// A further branch for [#relation] that tells DuckDB how long the stream is. Empty if a
    /// condition on tags or a limit may leave few of its rows.
    Optional<String> estimate() {
        return stream.filter(_ ->
                        keys.stream().allMatch(Predicate.InShare.class::isInstance)
                                && spec.limit() == ScanRequest.NO_LIMIT)
                .map(source -> StreamEstimate.branch(nulls(), rowCount(source.slices())));
    }

    /// Neighbouring slices share their sources.
    private static long rowCount(List<SeriesSlice> slices) {
        var files = slices.stream().flatMap(slice -> slice.files().stream()).distinct();
        var memtables = slices.stream().flatMap(slice -> slice.memtables().stream()).distinct();
        return files.mapToLong(each -> each.file().rowCount()).sum()
                + memtables.mapToLong(MemtableSnapshot::rowCount).sum();
    }

    private String nulls() {
        return outputs.isEmpty()
                ? NO_COLUMN
                : outputs.stream()
                        .map(column ->
                                "NULL::%s AS %s"
                                        .formatted(column.type().duckType(), userName(column)))
                        .collect(Collectors.joining(", "));
    }

    private String userName(StoredColumn column) {
        return Quoting.name(ParquetColumns.known(schema, column.id()).name());
    }

    private String select(String columns) {
        var rows = "(" + String.join(" UNION ALL ", selects) + ")";
        var limit = spec.limit() == ScanRequest.NO_LIMIT ? "" : " LIMIT " + spec.limit();
        return "SELECT %s FROM %s%s%s".formatted(columns, rows, where(conditions()), limit);
    }

    private static String names(List<StoredColumn> columns) {
        return columns.isEmpty()
                ? "1 AS one"
                : columns.stream().map(StoredColumn::name).collect(Collectors.joining(", "));
    }

    private List<String> conditions() {
        return fields.stream().map(this::condition).toList();
    }

    private String condition(Predicate predicate) {
        var column = stored(predicate.columnId());
        return Sql.predicate(column.name(), column.type(), predicate);
    }

    private static String where(List<String> conditions) {
        return conditions.stream()
                .filter(condition -> !condition.isEmpty())
                .collect(Collectors.collectingAndThen(Collectors.toList(), ScanPlanner::and));
    }

    private static String and(List<String> conditions) {
        return conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions);
    }

    /// Columns are found by field id, so that a file which does not have one yet gives nulls.
    private String parquet(List<StoredColumn> columns, List<SourceFile> files, TimeRange times) {
        SequencedSet<StoredColumn> read = new LinkedHashSet<>(columns);
        var time = StoredColumn.of(schema.timeIndex());
        read.add(time);
        keys.forEach(predicate -> read.add(stored(predicate.columnId())));
        var conditions = new ArrayList<String>();
        conditions.add(Sql.within("f." + time.name(), time.type(), times));
        for (var key : keys) {
            var column = stored(key.columnId());
            conditions.add(Sql.predicate("f." + column.name(), column.type(), key));
        }
        return "SELECT %s FROM read_parquet([%s], schema = MAP {%s}) AS f%s"
                .formatted(
                        columns.isEmpty() ? "1 AS one" : casts(columns),
                        files.stream()
                                .map(file -> Sql.text(file.path().toString()))
                                .collect(Collectors.joining(", ")),
                        read.stream().map(ParquetColumns::inFile).collect(Collectors.joining(", ")),
                        where(conditions));
    }

    private static String casts(List<StoredColumn> columns) {
        return columns.stream().map(ParquetColumns::fromFile).collect(Collectors.joining(", "));
    }
}
