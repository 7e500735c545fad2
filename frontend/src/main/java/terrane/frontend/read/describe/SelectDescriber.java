package terrane.frontend.read.describe;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.SelectDescription;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableLookup;
import terrane.query.plan.TqlRelation;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.dialect.ParameterSamples;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Finds out what a query takes and returns, without running it.
public final class SelectDescriber {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// In [SelectDescription#parameters].
    private static final String NO_TYPE = "INVALID";

    private final DuckDatabase database;
    private final Planner planner;

    /// Plans for one client.
    public interface Planner {
        /// @param tables makes the tables for planning of those that the client may read
        SelectPlan plan(String sql, UnaryOperator<TableLookup> tables) throws InterruptedException;
    }

    public SelectDescriber(DuckDatabase database, Planner planner) {
        this.database = database;
        this.planner = planner;
    }

    public SelectDescription describe(String sql) throws InterruptedException {
        SelectDescription found;
        try {
            found = describe(sql, tables -> tables);
        } catch (TerraneException.Rejected e) {
            if (e.code() != ErrorCode.INVALID_QUERY && e.code() != ErrorCode.INVALID_SQL) {
                throw e;
            }
            return withSamples(sql).orElseThrow(() -> e);
        }
        return found.columns().isEmpty() && needsSamples(sql)
                ? withSamples(sql).orElse(found)
                : found;
    }

    /// DuckDB stops binding at a parameter without a type, so it has not asked for constants.
    private boolean needsSamples(String sql) throws InterruptedException {
        var samples = ParameterSamples.choices(sql).stream().findFirst();
        if (samples.filter(ParameterSamples::hasSamples).isEmpty()) {
            return false;
        }
        try {
            var _ = describe(samples.get().withNulls(), tables -> tables);
            return false;
        } catch (TerraneException.Rejected e) {
            return true;
        }
    }

    private Optional<SelectDescription> withSamples(String sql) throws InterruptedException {
        for (var samples : ParameterSamples.choices(sql)) {
            var found = withSamples(samples);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /// For a query that may fail only because its parameters have no values. No rule applies to an
    /// expression of unknown type, and DuckDB compares no zoned time with nanoseconds. So tables of
    /// microseconds tell the types of the parameters, and nulls of these tell the columns.
    ///
    /// @return empty if it is wrong with them too
    private Optional<SelectDescription> withSamples(ParameterSamples samples)
            throws InterruptedException {
        var others =
                IntStream.range(0, samples.count())
                        .filter(each -> samples.sample(each).isEmpty())
                        .boxed()
                        .toList();
        try {
            String renumbered = samples.bind(each -> "$" + (others.indexOf(each) + 1));
            var found = describe(renumbered, InMicroseconds::new).parameters();
            var ofOthers = found.iterator();
            var types = new ArrayList<String>();
            for (int i = 0; i < samples.count(); i++) {
                types.add(
                        samples.sample(i)
                                .map(ParameterSamples.Sample::type)
                                .orElseGet(() -> ofOthers.hasNext() ? ofOthers.next() : NO_TYPE));
            }
            String withNulls = samples.bind(each -> nullOf(types.get(each)));
            var columns = describe(withNulls, tables -> tables).columns();
            return Optional.of(new SelectDescription(columns, types));
        } catch (TerraneException.Rejected e) {
            return Optional.empty(); // the mistake is reported of the query as it is written
        }
    }

    private static String nullOf(String type) {
        return type.equals(NO_TYPE) ? "NULL" : "CAST(NULL AS %s)".formatted(type);
    }

    private SelectDescription describe(String sql, UnaryOperator<TableLookup> tables)
            throws InterruptedException {
        return SelectDescription.of(database, planner.plan(sql, tables), TIMEOUT);
    }

    /// The same tables, with microseconds for nanoseconds.
    private record InMicroseconds(TableLookup tables) implements TableLookup {
        @Override
        public Optional<Table> table(TableName name) {
            return tables.table(name).map(InMicroseconds::changed);
        }

        private static Table changed(Table table) {
            var old = table.schema();
            var columns = old.columns().stream().map(InMicroseconds::changed).toList();
            return new Table(
                    table.id(),
                    table.name(),
                    new TableSchema(
                            old.version(),
                            columns,
                            old.mergeMode(),
                            old.nextColumnId(),
                            old.options()),
                    table.partitions(),
                    table.storage()
                            .map(own -> new Table.Storage(changed(own.physical()), own.dataId())));
        }

        private static Column changed(Column column) {
            return column.type().equals(ColumnType.TIMESTAMP_NANOSECOND)
                    ? new Column(
                            column.id(),
                            column.name(),
                            ColumnType.TIMESTAMP_MICROSECOND,
                            column.semantic(),
                            column.nullable())
                    : column;
        }

        @Override
        public List<Table> all() {
            return tables.all();
        }

        @Override
        public Optional<CatalogObject> object(ObjectKey key) {
            return tables.object(key);
        }

        @Override
        public Optional<TqlRelation> tql(TableName name) {
            return tables.tql(name);
        }

        @Override
        public Dialect dialect() {
            return tables.dialect();
        }
    }
}
