package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.DuckErrors;
import terrane.duckdb.DuckSession;
import terrane.query.result.QueryResult.ResultColumn;
/// The temporary table with the groups of a [PassPlan]. Their rows go into another one first, which
/// DuckDB can move to the disk.
import terrane.query.sql.pass.GroupPass;
import terrane.query.sql.pass.PassPlan;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

final class GroupTable {
    private static final String ROWS = "__terrane_pass_rows";

    /// A pass may take one part in so many of DuckDB's memory, which other queries use too.
    private static final int MEMORY_PARTS = 3;

    /// If a pass does not fit after all, the next ones are so many times smaller.
    private static final int SHRINKING = 4;

    /// Each reads all rows. For more passes it pays to sort these.
    private static final int UNSORTED_PASSES_MAX = 8;

    private final DuckSession session;
    private final String name;
    private final PassPlan plan;
    private final String hash;
    private final String rows;
    private final String groups;
    private final List<ResultColumn> columns;

    GroupTable(DuckSession session, String name, PassPlan plan, QueryDescriber describer) {
        this.session = session;
        this.name = name;
        this.plan = plan;
        this.hash = "hash(%s)".formatted(String.join(", ", plan.keys()));
        this.rows =
                "SELECT (%s %% %d)::SMALLINT AS __hash, * FROM (%s)"
                        .formatted(hash, GroupPass.HASHES, describer.print(plan.rows()));
        this.groups = describer.print(plan.groups());
        this.columns = describer.columns(plan.rows());
    }

    /// Makes it empty, and reads no row.
    ///
    /// @return false if DuckDB refuses a query of the plan, or a type in a table
    boolean create() throws InterruptedException {
        return session.run(() -> {
            try {
                session.execute(
                        "CREATE OR REPLACE TEMP TABLE %s AS %s LIMIT 0".formatted(ROWS, rows));
                select(new GroupPass(0, 0));
                session.execute("CREATE OR REPLACE TEMP TABLE %s AS %s".formatted(name, groups));
                return true;
            } catch (SQLException e) {
                return false;
            }
        });
    }

    private void select(GroupPass pass) throws SQLException {
        session.execute(
                "CREATE OR REPLACE TEMP VIEW %s AS FROM %s WHERE __hash BETWEEN %d AND %d"
                        .formatted(PassPlan.PASS, ROWS, pass.first(), pass.last()));
    }

    void fill() throws InterruptedException {
        execute("INSERT INTO %s %s".formatted(ROWS, rows));
        long[] bytes = session.run(this::measure);
        long bytesMax = session.memoryBytes() / MEMORY_PARTS;
        var passes = new ArrayDeque<>(GroupPass.divide(bytes, 0, bytesMax));
        if (passes.size() > UNSORTED_PASSES_MAX) {
            // A list without ORDER BY keeps the order of its rows.
            execute(
                    "CREATE OR REPLACE TEMP TABLE %1$s AS FROM %1$s ORDER BY __hash, rowid"
                            .formatted(ROWS));
        }
        while (!passes.isEmpty()) {
            var pass = passes.remove();
            if (!session.run(() -> add(pass))) {
                bytesMax = Arrays.stream(bytes, pass.first(), pass.last() + 1).sum() / SHRINKING;
                passes = new ArrayDeque<>(GroupPass.divide(bytes, pass.first(), bytesMax));
            }
        }
        execute("DROP TABLE " + ROWS);
    }

    /// What the groups of each hash will hold.
    private long[] measure() throws SQLException {
        String texts =
                columns.stream()
                        .skip(plan.keys().size())
                        .filter(column -> column.type().matches("VARCHAR|JSON"))
                        .map(column -> " + coalesce(sum(strlen(%s)), 0)".formatted(column.name()))
                        .collect(Collectors.joining("", "0", ""));
        long[] bytes = new long[GroupPass.HASHES];
        try (var statement = session.statement();
                var found =
                        statement.executeQuery(
                                "SELECT __hash, count(*), approx_count_distinct(%s), (%s)::BIGINT FROM %s GROUP BY 1"
                                        .formatted(hash, texts, ROWS))) {
            while (found.next()) {
                bytes[found.getInt(1)] =
                        1 + plan.held().bytes(found.getLong(2), found.getLong(3), found.getLong(4));
            }
        }
        return bytes;
    }

    /// @return false if it has added nothing, and smaller passes may fit
    private boolean add(GroupPass pass) throws SQLException {
        try {
            select(pass);
            session.execute("INSERT INTO %s %s".formatted(name, groups));
            return true;
        } catch (SQLException e) {
            if (!DuckErrors.isOutOfMemory(e)) {
                throw e;
            }
            if (pass.first() < pass.last()) {
                return false;
            }
            throw new TerraneException.Rejected(
                    ErrorCode.TOO_LARGE,
                    "the values of a group need more memory than there is; select a shorter time or"
                            + " make the groups smaller",
                    e);
        }
    }

    private void execute(String sql) throws InterruptedException {
        var _ =
                session.run(() -> {
                    session.execute(sql);
                    return true;
                });
    }
}
