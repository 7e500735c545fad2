package terrane.cli.cases;

import java.io.IOException;

/// Readings `t` in two regions, the same as a logical table `metric` and a view `named`, and small
/// tables that describe their devices. The numbers are quarters, so their sums are exact.
final class DeviceTables {
    /// Each device has so many, at different times.
    static final int READINGS = 200;

    /// Each side has devices that the other lacks. `d` has one row for a device, and `moves` up to
    /// two. One device is null.
    private static final String TABLES =
            """
            CREATE TABLE t (dev STRING, part INT, ts TIMESTAMP TIME INDEX, v DOUBLE, n INT,
              note STRING, PRIMARY KEY (dev, part))
              PARTITION ON COLUMNS (dev) (dev < 'd4', dev >= 'd4');
            INSERT INTO t SELECT nullif('d' || i, 'd5'), nullif(i %% 4, 0),
              TIMESTAMP '1969-12-31 23:30:00' + to_seconds(r * 60 + i),
              nullif((i * 31 + r * r * 7) %% 101, 3) / 4.0, nullif((i + r * r) %% 9, 0),
              nullif('n' || r %% 3, 'n0')
            FROM range(12) a(i), range(%d) b(r);
            ADMIN flush_table('t');
            INSERT INTO t SELECT * REPLACE (v + 1 AS v) FROM t WHERE dev = 'd7' AND n = 2;
            CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
              WITH ('physical_metric_table' = '');
            CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, dev STRING, PRIMARY KEY (dev))
              ENGINE = metric WITH ('on_physical_table' = 'phy');
            INSERT INTO metric (ts, v, dev) SELECT ts, v, dev FROM t WHERE v IS NOT NULL;
            CREATE VIEW named AS SELECT * REPLACE (coalesce(n, 0) AS n) FROM t WHERE dev <> 'd3';
            CREATE TABLE d (dev STRING PRIMARY KEY, since TIMESTAMP TIME INDEX, owner STRING,
              k BIGINT);
            INSERT INTO d SELECT nullif('d' || i, 'd5'), 0, nullif('o' || i %% 3, 'o0'),
              nullif(i %% 5, 0) FROM range(2, 15) a(i);
            CREATE TABLE moves (dev STRING PRIMARY KEY, since TIMESTAMP TIME INDEX, owner STRING,
              k BIGINT);
            INSERT INTO moves SELECT * FROM d;
            INSERT INTO moves SELECT dev, 1, owner, 9 FROM d WHERE k < 3;
            CREATE TABLE teams (owner STRING PRIMARY KEY, made TIMESTAMP TIME INDEX, team STRING);
            INSERT INTO teams VALUES ('o1', 0, 'a'), ('o7', 0, 'b')
            """
                    .formatted(READINGS);

    private DeviceTables() {}

    static CaseSession open(CaseCluster cluster, String database)
            throws IOException, InterruptedException {
        var session = cluster.open(database);
        session.execute(TABLES);
        return session;
    }
}
