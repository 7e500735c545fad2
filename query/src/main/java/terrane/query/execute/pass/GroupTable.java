package terrane.query.execute.pass;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.DuckErrors;
import terrane.duckdb.DuckSession;
import terrane.query.execute.QueryDescriber;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.pass.GroupPass;
import terrane.query.sql.pass.PassPlan;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// The temporary table with the groups of a [PassPlan]. Their rows go into another one first, which
/// DuckDB can move to the disk.
final class GroupTable {
    private static final String ROWS = "__terrane_pass_rows";

    /// The keys of the groups of one hash whose percentiles need a sort.
    private static final String LARGE = "__terrane_large_groups";

    /// A pass may take one part in so many of DuckDB's memory, which other queries use too.
    private static final int MEMORY_PARTS = 3;

    /// If a pass does not fit after all, the next ones are so many times smaller.
    private static final int SHRINKING = 4;

    /// Each reads all rows. For more passes it pays to sort these.
    private static final int UNSORTED_PASSES_MAX = 8;

    private static final int BYTE_VALUES = 256;

    private final DuckSession session;
    private final String name;
    private final PassPlan plan;
    private final String hash;
    private final String rows;
    private final String groups;
    private final List<ResultColumn> columns;
    private final QueryDescriber describer;

    GroupTable(DuckSession session, String name, PassPlan plan, QueryDescriber describer) {
        this.session = session;
        this.name = name;
        this.plan = plan;
        this.describer = describer;
        this.hash =
                plan.keys().isEmpty() ? "0" : "hash(%s)".formatted(String.join(", ", plan.keys()));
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
                session.execute(
                        "CREATE OR REPLACE TEMP TABLE %s AS %s LIMIT 0".formatted(name, groups));
                return true;
            } catch (SQLException e) {
                return false;
            }
        });
    }

    private void select(GroupPass pass) throws SQLException {
        select(pass, "");
    }

    /// @param join leaves some of its rows
    private void select(GroupPass pass, String join) throws SQLException {
        session.execute(
                "CREATE OR REPLACE TEMP VIEW %s AS FROM %s %s WHERE __hash BETWEEN %d AND %d"
                        .formatted(PassPlan.PASS, ROWS, join, pass.first(), pass.last()));
    }

    void fill(long memoryBytes) throws InterruptedException {
        if (!session.run(() -> fits("INSERT INTO %s %s".formatted(ROWS, rows)))) {
            throw tooLarge();
        }
        long[] bytes = session.run(this::measure);
        long bytesMax = memoryBytes / MEMORY_PARTS;
        var passes = new ArrayDeque<>(GroupPass.divide(bytes, 0, bytesMax));
        if (passes.isEmpty() && plan.keys().isEmpty()) {
            passes.add(new GroupPass(0, 0)); // no rows are one group too
        }
        if (passes.size() > UNSORTED_PASSES_MAX) {
            int count = passes.size();
            var _ = session.run(() -> sort(count));
        }
        while (!passes.isEmpty()) {
            var pass = passes.remove();
            if (pass.first() == pass.last()) {
                addOneHash(pass, bytes[pass.first()], memoryBytes);
            } else if (!session.run(() -> add(pass))) {
                bytesMax = Arrays.stream(bytes, pass.first(), pass.last() + 1).sum() / SHRINKING;
                passes = new ArrayDeque<>(GroupPass.divide(bytes, pass.first(), bytesMax));
            }
        }
        var _ = session.run(() -> fits("DROP TABLE " + ROWS));
    }

    /// @return false if the rows are too long for that, and stay as they are
    private boolean sort(int passCount) throws SQLException {
        // A key of one byte is sorted twice as fast.
        String order =
                plan.needsOrder() || passCount > BYTE_VALUES
                        ? "__hash, rowid"
                        : "(__hash // %d)::UTINYINT"
                                .formatted(Math.ceilDiv(GroupPass.HASHES, BYTE_VALUES));
        return fits(
                "CREATE OR REPLACE TEMP TABLE %1$s AS FROM %1$s ORDER BY %2$s"
                        .formatted(ROWS, order));
    }

    /// What the groups of each hash will hold.
    private long[] measure() throws SQLException {
        String texts =
                columns.stream()
                        .skip(plan.keys().size())
                        .filter(column -> column.type().matches("VARCHAR|JSON"))
                        .map(column -> " + coalesce(sum(strlen(%s)), 0)".formatted(column.name()))
                        .collect(Collectors.joining("", "0", ""));
        String sql =
                ("SELECT __hash, count(*), approx_count_distinct(%s), (%s)::BIGINT"
                                + " FROM %s GROUP BY 1")
                        .formatted(hash, texts, ROWS);
        long[] bytes = new long[GroupPass.HASHES];
        try (var statement = session.statement();
                var found = statement.executeQuery(sql)) {
            while (found.next()) {
                bytes[found.getInt(1)] =
                        1 + plan.held().bytes(found.getLong(2), found.getLong(3), found.getLong(4));
            }
        }
        return bytes;
    }

    /// @return false if it has added nothing, and smaller passes may fit
    private boolean add(GroupPass pass) throws SQLException {
        select(pass);
        return add(groups);
    }

    private boolean add(String query) throws SQLException {
        return fits("INSERT INTO %s %s".formatted(name, query));
    }

    private void addOneHash(GroupPass pass, long bytes, long memoryBytes)
            throws InterruptedException {
        var percentiles = new SortedPercentiles(session, plan, name, describer);
        // The estimate has room for arrays that double, and a failure takes less time than a sort.
        boolean isTried = bytes <= 2 * memoryBytes || percentiles.isEmpty();
        if (isTried && session.run(() -> add(pass))) {
            return;
        }
        long rowsMax = memoryBytes / MEMORY_PARTS / SHRINKING / Math.max(1, plan.held().rowBytes());
        if (percentiles.isEmpty() || !session.run(() -> addBySorts(pass, rowsMax, percentiles))) {
            throw tooLarge();
        }
    }

    /// Takes the groups with more rows one by one, and then the others together.
    private boolean addBySorts(GroupPass pass, long rowsMax, SortedPercentiles percentiles)
            throws SQLException {
        select(pass);
        if (plan.keys().isEmpty()) {
            return add(percentiles.find());
        }
        session.execute(
                ("CREATE OR REPLACE TEMP TABLE %1$s AS SELECT %2$s FROM %3$s"
                                + " GROUP BY %2$s HAVING count(*) > %4$d")
                        .formatted(LARGE, String.join(", ", plan.keys()), PassPlan.PASS, rowsMax));
        String keys =
                plan.keys().stream()
                        .map(key -> "%s.%s IS NOT DISTINCT FROM large.%2$s".formatted(ROWS, key))
                        .collect(Collectors.joining(" AND "));
        for (long group = session.count(LARGE) - 1; group >= 0; group--) {
            select(
                    pass,
                    "SEMI JOIN (FROM %s WHERE rowid = %d) large ON %s"
                            .formatted(LARGE, group, keys));
            if (!add(percentiles.find())) {
                return false;
            }
        }
        select(pass, "ANTI JOIN %s large ON %s".formatted(LARGE, keys));
        return add(groups);
    }

    /// Runs a statement, which changes nothing if memory runs out.
    private boolean fits(String sql) throws SQLException {
        try {
            session.execute(sql);
            return true;
        } catch (SQLException e) {
            if (!DuckErrors.isOutOfMemory(e)) {
                throw e;
            }
            return false;
        }
    }

    private static TerraneException tooLarge() {
        return TerraneException.rejected(
                ErrorCode.TOO_LARGE,
                "the values of a group need more memory than there is; select a shorter time or"
                        + " make the groups smaller");
    }
}
