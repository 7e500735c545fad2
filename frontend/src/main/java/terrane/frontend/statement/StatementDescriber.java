package terrane.frontend.statement;

import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectDescription;
import terrane.query.plan.TableLookup;
import terrane.query.result.QueryResult;
import terrane.query.sql.dialect.MySqlDialect;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.parse.StatementText;
import terrane.query.value.SqlValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Finds out what a statement takes and returns, without running it. For protocols that tell
/// clients so before they send values.
public final class StatementDescriber {

    /// Stands in the place of a parameter. Texts of clients do not begin so.
    private static final String MARK = "terrane parameter 6c1f0b7e ";

    private final QueryService queries;
    private final CatalogCache cache;
    private final DdlClient tables;

    public StatementDescriber(QueryService queries, CatalogCache cache, DdlClient tables) {
        this.queries = queries;
        this.cache = cache;
        this.tables = tables;
    }

    /// @param sql a query, which may have the parameters `$1`, `$2`, …
    /// @throws TerraneException.Rejected if the query is wrong, or reads what the client may not
    public SelectDescription select(String sql, Session session) throws InterruptedException {
        var statement = parse(sql, session);
        if (!(statement instanceof Statement.Select select)) {
            return new SelectDescription(Optional.of(List.of()), List.of());
        }
        return queries.describe(select, session);
    }

    /// Answers a `SHOW CREATE TABLE` in the form that MySQL's clients take apart. As in MySQL, it
    /// may name a view.
    public QueryResult showCreateForMySql(String sql, Session session) throws InterruptedException {
        var show = (Statement.ShowCreateTable) parse(sql, session);
        StatementPrivileges.check(show, session);
        var view = cache.view(show.table());
        String text =
                view.isPresent()
                        ? CreateTablePrinter.print(view.get())
                        : CreateTablePrinter.printForMySql(tables.existing(show.table()));
        String kind = view.isPresent() ? "View" : "Table";
        return QueryResult.ofStrings(
                List.of(kind, "Create " + kind),
                List.of(
                        List.of(
                                show.table().table(),
                                MySqlDialect.quote(text, session.variables()))));
    }

    /// All tables, whoever may read them.
    public TableLookup tables() {
        return cache;
    }

    private Statement parse(String sql, Session session) {
        return StatementParser.parse(sql, session.schema(), session.timeZone(), cache.dialect())
                .getFirst();
    }

    /// The types of the columns that the parameters of an INSERT are for; empty for a parameter
    /// that is not a whole value.
    public List<Optional<ColumnType>> insertedTypes(StatementText insert, Session session)
            throws InterruptedException {
        var marks =
                IntStream.rangeClosed(1, insert.parameterCount())
                        .mapToObj(number -> new SqlValue.Text(MARK + number))
                        .toList();
        var types = new ArrayList<Optional<ColumnType>>();
        marks.forEach(_ -> types.add(Optional.empty()));
        var sql = insert.bind(marks.stream().map(SqlValue::text).toList(), 0);
        var statement = parse(sql, session);
        var constants =
                statement instanceof Statement.InsertComputed computed
                        ? computed.constants()
                        : statement;
        if (!(constants instanceof Statement.Insert found)) {
            return types;
        }
        StatementPrivileges.check(statement, session);
        var schema = tables.existing(found.table()).schema();
        for (var row : found.rows()) {
            for (int i = 0; i < row.size(); i++) {
                int parameter = marks.indexOf(row.get(i));
                if (parameter >= 0) {
                    types.set(parameter, type(found, schema, i));
                }
            }
        }
        return types;
    }

    private static Optional<ColumnType> type(
            Statement.Insert insert, TableSchema schema, int value) {
        var columns = schema.columns();
        if (insert.columns().isEmpty()) {
            return value < columns.size()
                    ? Optional.of(columns.get(value).type())
                    : Optional.empty();
        }
        var name = insert.columns().get(value);
        return columns.stream()
                .filter(column -> column.name().equalsIgnoreCase(name))
                .map(Column::type)
                .findFirst();
    }
}
