package terrane.query.sql.parse;

import terrane.core.Secret;
import terrane.core.access.UserChange;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.migration.MigrationPlan;
import terrane.core.partition.PartitionRule;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.file.FileOptions;
import terrane.query.sql.conflict.ConflictClause;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.value.SqlValue;

import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/// A parsed SQL statement. DuckDB executes [Select], Terrane all others.
public sealed interface Statement {
    /// @param schema version 1, columns in the order of their definition with ids from 1
    /// @param options as written in `WITH (…)`, names in lower case; every one is known and valid
    record CreateTable(
            TableName name,
            boolean ifNotExists,
            TableSchema schema,
            PartitionRule partitions,
            SortedMap<String, String> options)
            implements Statement, TableShape {}

    /// What a statement says about the table for the result of its query.
    sealed interface TableShape permits CreateTable, ResultShape {}

    /// A table whose columns have the types of a result.
    ///
    /// @param names for its first columns
    /// @param mode as the options say
    record ResultShape(
            List<String> names,
            Optional<String> timeIndex,
            Optional<List<String>> key,
            MergeMode mode,
            SortedMap<String, String> options)
            implements TableShape {}

    /// @param hasRows false for `WITH NO DATA`
    record CreateTableAs(
            TableName name, boolean ifNotExists, TableShape shape, Select query, boolean hasRows)
            implements Statement {}

    /// @param snapshot whose rows the new table gets; empty for those that `source` has now
    record CloneTable(
            TableName name, boolean ifNotExists, TableName source, Optional<String> snapshot)
            implements Statement {}

    /// Creates a table with the columns, options and partitions of another one, without its rows.
    record CreateTableLike(TableName name, boolean ifNotExists, TableName source)
            implements Statement {
        /// @param table the source as it is now
        public CreateTable create(Table table) {
            var columns = new ArrayList<Column>();
            for (var column : table.schema().columns()) {
                columns.add(
                        new Column(
                                columns.size() + 1,
                                column.name(),
                                column.type(),
                                column.semantic(),
                                column.nullable(),
                                column.defaultValue(),
                                Optional.empty(),
                                column.attributes()));
            }
            return new CreateTable(
                    name,
                    ifNotExists,
                    new TableSchema(1, columns, table.schema().mergeMode()),
                    table.partitions()
                            .forNewTable(id ->
                                    1
                                            + table.schema()
                                                    .columns()
                                                    .indexOf(
                                                            table.schema()
                                                                    .column(id)
                                                                    .orElseThrow())),
                    table.options());
        }
    }

    /// @param isFinal whether the tables are deleted at once, and not kept for a while
    record DropTable(List<TableName> names, boolean ifExists, boolean isFinal)
            implements Statement {}

    /// @param to the name that the table gets
    record UndropTable(TableName name, TableName to) implements Statement {}

    /// @param alterations made in this order, all or none
    /// @param defaults new defaults of columns, before [#bind] converts them to the columns' types
    record AlterTable(
            TableName table,
            List<TableAlteration> alterations,
            SortedMap<String, SqlValue> defaults)
            implements Statement {
        /// All changes, for a table with this schema.
        ///
        /// @throws terrane.core.TerraneException.Rejected if a default does not fit its column
        public List<TableAlteration> bind(TableSchema schema, ZoneId zone) {
            var all = new ArrayList<>(alterations);
            defaults.forEach(
                    (name, value) -> all.add(ColumnDefaults.bind(schema, name, value, zone)));
            return all;
        }
    }

    record RenameTable(TableName table, TableName name) implements Statement {}

    /// Splits or merges partitions.
    ///
    /// @param order reads the conditions, whose constants depend on the table's columns
    record Repartition(
            TableName table, Function<Table, RepartitionOrder> order, RepartitionOptions options)
            implements Statement {}

    /// @param waits whether the statement returns only when the procedure has ended
    record RepartitionOptions(MigrationPlan.Limits limits, boolean waits) {
        public static final RepartitionOptions OF_ADMIN =
                new RepartitionOptions(MigrationPlan.Limits.DEFAULT, false);
    }

    /// @param columns empty for all columns in the table's order
    /// @param rows each has as many values as `columns`; if that is empty, all have the same number
    record Insert(
            TableName table,
            List<String> columns,
            List<List<SqlValue>> rows,
            Optional<ConflictClause> conflict)
            implements Statement {
        public Insert(TableName table, List<String> columns, List<List<SqlValue>> rows) {
            this(table, columns, rows, Optional.empty());
        }
    }

    /// A value of an INSERT that is no constant.
    ///
    /// @param row counted from 0, as `column`
    /// @param sql an expression for DuckDB, whose brackets match
    record ComputedValue(int row, int column, String sql) {}

    /// An INSERT of which DuckDB must compute some values first.
    ///
    /// @param constants has NULL in the places of `computed`
    /// @param schema of tables without a schema in the expressions
    record InsertComputed(Insert constants, List<ComputedValue> computed, String schema)
            implements Statement {
        /// A query has one column for each value that it computes.
        static final int COMPUTED_MAX = 500;

        /// The queries for the values, each with one row, in the order of `computed`.
        ///
        /// @throws terrane.core.TerraneException.Rejected if an expression is too long or deep
        public List<Select> queries(Dialect dialect) {
            var queries = new ArrayList<Select>();
            var sql = new StringBuilder();
            int count = 0;
            for (var value : computed) {
                boolean isFull =
                        sql.length() + value.sql().length() > SelectExtractor.CHARS_MAX / 2;
                if (count == COMPUTED_MAX || (count > 0 && isFull)) {
                    queries.add(query(sql, dialect));
                    sql.setLength(0);
                    count = 0;
                }
                // The line break ends a comment.
                sql.append(count++ == 0 ? "SELECT (" : ", (").append(value.sql()).append("\n)");
            }
            queries.add(query(sql, dialect));
            return queries;
        }

        private Select query(StringBuilder sql, Dialect dialect) {
            return (Select)
                    StatementParser.parse(sql.toString(), schema, ZoneOffset.UTC, dialect)
                            .getFirst();
        }

        /// @param values in the order of `computed`
        public Insert insert(List<SqlValue> values) {
            var rows = new ArrayList<>(constants.rows());
            for (int i = 0; i < values.size(); i++) {
                var place = computed.get(i);
                var row = new ArrayList<>(rows.get(place.row()));
                row.set(place.column(), values.get(i));
                rows.set(place.row(), row);
            }
            return new Insert(constants.table(), constants.columns(), rows, constants.conflict());
        }
    }

    /// Writes the result of a query into a table.
    ///
    /// @param columns empty for all columns in the table's order
    record InsertQuery(
            TableName table, List<String> columns, Select query, Optional<ConflictClause> conflict)
            implements Statement {
        public InsertQuery(TableName table, List<String> columns, Select query) {
            this(table, columns, query, Optional.empty());
        }
    }

    /// @param condition as in a query; empty for all rows
    /// @param schema of tables without a schema in the condition
    record Delete(TableName table, String condition, String schema) implements Statement {}

    /// Removes all rows of a table at once.
    record Truncate(TableName table) implements Statement {}

    /// @param function in lower case
    /// @param options only splits and merges take any
    record Admin(String function, List<SqlValue> arguments, RepartitionOptions options)
            implements Statement {
        public Admin(String function, List<SqlValue> arguments) {
            this(function, arguments, RepartitionOptions.OF_ADMIN);
        }
    }

    /// @param like an SQL pattern: `%` matches any text, `_` one character
    record ShowTables(String schema, Optional<String> like) implements Statement {}

    /// @param like an SQL pattern: `%` matches any text, `_` one character
    record ShowDatabases(Optional<String> like) implements Statement {}

    /// A statement about one database, view or flow.
    sealed interface OfObject extends Statement {
        ObjectKey key();
    }

    /// What CREATE does if there is such an object.
    enum IfExists {
        FAIL,
        KEEP,
        REPLACE
    }

    record CreateDatabase(ObjectKey key, IfExists ifExists, SortedMap<String, String> options)
            implements OfObject {}

    record AlterDatabase(ObjectKey key, SortedMap<String, String> set, List<String> unset)
            implements OfObject {}

    /// @param columns empty for the names that the query gives them
    record CreateView(
            ObjectKey key, IfExists ifExists, List<String> columns, CatalogObject.Query query)
            implements OfObject {}

    /// @param options with an interval of zero if none is given
    record CreateFlow(
            ObjectKey key,
            IfExists ifExists,
            CatalogObject.FlowOptions options,
            CatalogObject.Query query)
            implements OfObject {}

    /// @param comment empty to remove it
    record CommentOnFlow(ObjectKey key, String comment) implements OfObject {}

    /// Runs a flow at once.
    record FlushFlow(ObjectKey key) implements OfObject {}

    record DropObject(ObjectKey key, boolean ifExists) implements OfObject {}

    record ShowCreateObject(ObjectKey key) implements OfObject {}

    /// Writes the result of a query to a file.
    ///
    /// @param table if the statement names one instead of a query
    record CopyTo(
            Select query,
            Optional<TableName> table,
            String path,
            FileOptions options,
            CopyConnection connection)
            implements Statement {}

    /// Inserts the rows of files.
    ///
    /// @param columns empty if the statement names none
    /// @param path of a file, or of a folder if it ends with a slash
    /// @param limit of rows
    record CopyFrom(
            TableName table,
            List<String> columns,
            String path,
            FileOptions options,
            CopyConnection connection,
            long limit)
            implements Statement {}

    /// Writes each table of a database to a file in a folder, or reads them from there.
    record CopyDatabase(
            String schema,
            boolean isExport,
            String path,
            FileOptions options,
            CopyConnection connection)
            implements Statement {}

    record Describe(TableName table) implements Statement {}

    record ShowCreateTable(TableName table) implements Statement {}

    record CreateSnapshot(String name, TableName table, boolean isTemporary) implements Statement {}

    record DropSnapshot(String name, boolean ifExists) implements Statement {}

    /// @param like an SQL pattern: `%` matches any text, `_` one character
    record ShowSnapshots(Optional<String> like) implements Statement {}

    /// Changes the default schema of the session. HTTP has no sessions, so there it holds until the
    /// end of the request.
    record Use(String schema) implements Statement {}

    /// Changes settings of the session. Over HTTP they hold until the end of the request, too.
    record SetVariables(List<SetVariable> variables) implements Statement {
        public SetVariables {
            variables = List.copyOf(variables);
        }
    }

    /// One setting of [SetVariables].
    ///
    /// @param name in lower case
    record SetVariable(String name, SqlValue value) {}

    /// PREPARE, EXECUTE, DEALLOCATE or `SET @name`.
    record OfPrepared(PrepareCommand command) implements Statement {}

    /// Ends a running query.
    ///
    /// @param process as `information_schema.process_list` names it
    record Kill(String process) implements Statement {}

    /// SELECT, WITH or VALUES, for [terrane.query.sql.SelectPlanner].
    ///
    /// @param schema of tables without a schema in their name
    record Select(String sql, String schema) implements Statement {}

    /// Shows how a query runs.
    ///
    /// @param isAnalyzed whether to run it, and show what that took
    record Explain(Select select, boolean isAnalyzed) implements Statement {}

    /// @param password empty for a role
    record CreateUser(String name, boolean ifNotExists, Optional<Secret> password)
            implements Statement {}

    record SetPassword(String user, Secret password) implements Statement {}

    /// Creates a token, with which a program logs in as the user.
    ///
    /// @param timeToLive empty for a token that does not expire
    record CreateToken(String name, String user, Optional<Duration> timeToLive)
            implements Statement {}

    /// `DROP USER`, `DROP TOKEN`, `GRANT` and `REVOKE`.
    record ChangeUsers(List<UserChange> changes) implements Statement {
        public ChangeUsers {
            changes = List.copyOf(changes);
        }
    }

    record ShowUsers() implements Statement {}

    record ShowTokens() implements Statement {}

    /// @param user empty for all that the client may see
    record ShowGrants(Optional<String> user) implements Statement {}

    /// `TQL EXPLAIN` or `TQL ANALYZE`. `TQL EVAL` is a [Select].
    record ExplainTql(TqlQuery query, boolean isAnalyzed) implements Statement {}
}
