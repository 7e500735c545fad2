package terrane.cli.bench.query;

import java.util.LinkedHashMap;
import java.util.Map;

/// Queries that people write by hand about the table of `terrane bench query`: one step beside
/// those of dashboards. Most read all rows, and all have small results.
public final class OrdinaryQueries {
    private OrdinaryQueries() {}

    /// Their names and texts, in which `%1$s` stands for the table.
    private static final String QUERIES =
            """
            having: SELECT hostname, avg(usage_system) AS mean FROM %1$s GROUP BY hostname \
              HAVING max(usage_iowait) - min(usage_iowait) > 95 AND avg(usage_system) > 60 \
              ORDER BY hostname
            or-of-tags: SELECT team, count(*), max(usage_user) FROM %1$s WHERE rack = '7' OR \
              service_environment = 'staging' GROUP BY team ORDER BY team
            or-of-fields: SELECT os, count(*) FROM %1$s WHERE usage_steal > 97 OR (usage_idle \
              < 3 AND usage_user > 50) GROUP BY os ORDER BY os
            expression: SELECT datacenter, avg(usage_user + usage_system + usage_nice), \
              max(abs(usage_irq - usage_softirq)) FROM %1$s GROUP BY datacenter ORDER BY \
              datacenter
            conditional: SELECT date_trunc('hour', greptime_timestamp) AS hour, sum(CASE WHEN \
              usage_idle < 10 THEN 1 ELSE 0 END) * 100.0 / count(*) AS busy, count(*) FILTER \
              (WHERE usage_iowait >= 90) AS waiting FROM %1$s GROUP BY hour ORDER BY hour
            spread: SELECT service, stddev(usage_guest), count(DISTINCT hostname) FROM %1$s \
              WHERE hostname LIKE '%%5' GROUP BY service ORDER BY service
            histogram: SELECT floor(usage_user / 20) AS band, count(*) FROM %1$s GROUP BY band \
              ORDER BY band
            distinct: SELECT DISTINCT region, team FROM %1$s WHERE usage_nice = 100 ORDER BY \
              region, team
            top-groups: SELECT hostname, sum(usage_irq) AS total FROM %1$s GROUP BY hostname \
              ORDER BY total DESC, hostname LIMIT 7
            top-rows: SELECT hostname, greptime_timestamp, usage_user + usage_system AS used \
              FROM %1$s ORDER BY used DESC, greptime_timestamp DESC, hostname LIMIT 25
            newest-row: SELECT * FROM %1$s ORDER BY greptime_timestamp DESC LIMIT 1
            scalar-subquery: SELECT arch, count(*) FROM %1$s WHERE usage_system > (SELECT \
              avg(usage_system) + 40 FROM %1$s) GROUP BY arch ORDER BY arch
            in-subquery: SELECT hostname, min(usage_idle) FROM %1$s WHERE hostname IN (SELECT \
              hostname FROM %1$s GROUP BY hostname ORDER BY avg(usage_steal) DESC, hostname \
              LIMIT 3) GROUP BY hostname ORDER BY hostname
            nested-aggregate: SELECT region, avg(peak) FROM (SELECT region, hostname, \
              date_trunc('hour', greptime_timestamp) AS hour, max(usage_user) AS peak FROM \
              %1$s GROUP BY region, hostname, hour) GROUP BY region ORDER BY region
            join-of-aggregates: WITH hosts AS (SELECT rack, hostname, avg(usage_user) AS mean \
              FROM %1$s GROUP BY rack, hostname), racks AS (SELECT rack, avg(usage_user) AS \
              mean FROM %1$s GROUP BY rack) SELECT hostname, hosts.mean - racks.mean AS excess \
              FROM hosts JOIN racks USING (rack) ORDER BY excess DESC, hostname LIMIT 10
            one-host-window: SELECT max(step) FROM (SELECT usage_user - lag(usage_user) OVER \
              (ORDER BY greptime_timestamp) AS step FROM %1$s WHERE hostname = 'host_0')
            all-hosts-window: SELECT hostname, max(step) AS jump FROM (SELECT hostname, usage_user \
              - lag(usage_user) OVER (PARTITION BY hostname ORDER BY greptime_timestamp) AS step \
              FROM %1$s) GROUP BY hostname ORDER BY jump DESC, hostname LIMIT 10
            union: SELECT team, avg(usage) FROM (SELECT team, usage_user AS usage FROM %1$s UNION \
              ALL SELECT team, usage_system FROM %1$s) GROUP BY team ORDER BY team
            regular-expression: SELECT hostname, greptime_timestamp, usage_user FROM %1$s WHERE \
              hostname ~ '^host_[07]$' ORDER BY usage_user, greptime_timestamp, hostname LIMIT 20
            joined-hosts: WITH busy AS (SELECT hostname FROM %1$s GROUP BY hostname ORDER BY \
              avg(usage_user) DESC, hostname LIMIT 3) SELECT date_trunc('minute', \
              greptime_timestamp) AS minute, max(usage_idle) FROM %1$s JOIN busy USING \
              (hostname) GROUP BY minute ORDER BY minute
            newest-of-each: SELECT team, max(usage_user) FROM %1$s AS c WHERE greptime_timestamp \
              = (SELECT max(greptime_timestamp) FROM %1$s WHERE hostname = c.hostname) GROUP BY \
              team ORDER BY team
            search: SELECT hostname, greptime_timestamp, usage_user FROM %1$s WHERE \
              CAST(usage_user + usage_idle AS VARCHAR) ~ '^19[0-9]$' ORDER BY greptime_timestamp \
              DESC, hostname LIMIT 100
            host-medians: SELECT hostname, median(usage_user) AS middle FROM %1$s GROUP BY \
              hostname ORDER BY middle DESC, hostname LIMIT 10
            host-peaks: SELECT count(*) FROM %1$s AS c WHERE usage_user = (SELECT max(usage_user) \
              FROM %1$s WHERE hostname = c.hostname)
            rare-rows: SELECT region, skewness(usage_idle) FROM %1$s WHERE usage_user + \
              usage_system > 192 GROUP BY region ORDER BY region
            by-suffix: SELECT right(hostname, 1), date_trunc('minute', greptime_timestamp), \
              avg(usage_user) FROM %1$s GROUP BY 1, 2
            joined-medians: SELECT idle, median(usage_user) FROM %1$s JOIN (SELECT hostname, \
              max(usage_idle) // 10 AS idle FROM %1$s GROUP BY 1) USING (hostname) GROUP BY idle
            joined-peaks: SELECT idle, max(usage_user, 3) FROM %1$s JOIN (SELECT hostname, \
              max(usage_idle) // 10 AS idle FROM %1$s GROUP BY 1) USING (hostname) GROUP BY idle
            newest-or-none: SELECT DISTINCT ON (h.hostname) h.hostname, usage_user FROM (SELECT \
              DISTINCT hostname FROM %1$s) h LEFT JOIN %1$s c ON c.hostname = h.hostname AND \
              usage_idle > 90 ORDER BY h.hostname, greptime_timestamp DESC
            joined-steps: SELECT idle, max(step) FROM (SELECT idle, usage_user - lag(usage_user) \
              OVER (PARTITION BY hostname ORDER BY greptime_timestamp) AS step FROM %1$s JOIN \
              (SELECT hostname, max(usage_idle) // 10 AS idle FROM %1$s GROUP BY 1) USING \
              (hostname)) GROUP BY idle
            chosen-hosts: WITH busy AS (SELECT * FROM %1$s WHERE hostname IN (SELECT hostname FROM \
              %1$s WHERE usage_user > 99)) SELECT region, avg(usage_system) FROM busy GROUP BY 1
            joined-union: SELECT idle, side, avg(usage) FROM (SELECT 'user' AS side, hostname, \
              usage_user AS usage FROM %1$s UNION ALL SELECT 'system', hostname, usage_system FROM \
              %1$s) JOIN (SELECT hostname, max(usage_idle) // 10 AS idle FROM %1$s GROUP BY 1) \
              USING (hostname) GROUP BY ALL
            newest-of-union: SELECT DISTINCT ON (hostname) hostname, usage_user FROM (FROM %1$s \
              WHERE usage_idle > 50 UNION ALL BY NAME SELECT * EXCLUDE (rack) FROM %1$s WHERE \
              usage_idle <= 50) ORDER BY hostname, greptime_timestamp DESC
            union-medians: SELECT hostname, median(usage) FROM (SELECT hostname, usage_user AS \
              usage FROM %1$s UNION ALL SELECT hostname, usage_system FROM %1$s) GROUP BY hostname
            unnested-median: SELECT median(usage) FROM (SELECT unnest([usage_user, usage_system, \
              usage_idle]) AS usage FROM %1$s)
            pivot: SELECT * FROM (SELECT date_trunc('hour', greptime_timestamp) AS hour, team, \
              usage_user FROM %1$s) PIVOT (avg(usage_user) FOR team IN ('SF', 'NYC', 'LON', 'CHI'))
            unpivot: SELECT name, team, avg(value) FROM (UNPIVOT %1$s ON COLUMNS('^usage_')) GROUP \
              BY ALL
            no-later-row: SELECT * FROM %1$s AS a WHERE NOT EXISTS (SELECT 1 FROM %1$s WHERE \
              hostname = a.hostname AND greptime_timestamp > a.greptime_timestamp)
            far-page: SELECT * FROM %1$s ORDER BY greptime_timestamp, hostname LIMIT 100 OFFSET \
              1000000
            sorted-page: SELECT * FROM %1$s ORDER BY usage_user DESC, greptime_timestamp, hostname \
              LIMIT 100 OFFSET 100000
            numbered-page: SELECT * FROM (SELECT *, row_number() OVER (ORDER BY hostname, \
              greptime_timestamp) AS r, count(*) OVER () FROM %1$s) WHERE r BETWEEN 101 AND 200
            resorted-search: SELECT * FROM (SELECT * FROM %1$s WHERE CAST(usage_user AS VARCHAR) \
              ~ '^99' ORDER BY greptime_timestamp DESC LIMIT 100) ORDER BY greptime_timestamp
            except: SELECT hostname FROM %1$s EXCEPT SELECT hostname FROM %1$s WHERE usage_user > 99
            newest-buckets: SELECT date_trunc('minute', greptime_timestamp) AS minute, \
              avg(usage_user + usage_system) FROM %1$s GROUP BY minute ORDER BY minute DESC LIMIT 5
            hourly-percentiles: SELECT hostname, date_trunc('hour', greptime_timestamp), \
              quantile_cont(usage_user, 0.95) FROM %1$s GROUP BY 1, 2
            moving-median: SELECT max(usage_user - usual) FROM (SELECT usage_user, \
              median(usage_user) OVER (PARTITION BY hostname ORDER BY greptime_timestamp ROWS 20 \
              PRECEDING) AS usual FROM %1$s)
            sketches: SELECT region, hll_count(hll(usage_user * 10000 + usage_system * 100 + \
              usage_idle)), uddsketch_calc(0.99, uddsketch_state(128, 0.01, usage_nice)) \
              FROM %1$s GROUP BY region
            many-medians: SELECT avg(m) FROM (SELECT median(usage_nice) AS m FROM %1$s GROUP BY \
              usage_user, usage_system, usage_idle)
            outliers: SELECT * FROM %1$s WINDOW team AS (PARTITION BY team) QUALIFY \
              abs(usage_user - avg(usage_user) OVER team) > 3 * stddev(usage_user) OVER team
            weighted-join: SELECT region, sum(usage_user * usage_system / peak) FROM %1$s JOIN \
              (SELECT hostname, max(usage_idle) + 1 AS peak FROM %1$s GROUP BY 1) USING (hostname) \
              GROUP BY region
            as-of: SELECT avg(a.usage_user - b.usage_user) FROM %1$s a ASOF JOIN %1$s b ON \
              a.hostname = b.hostname AND a.greptime_timestamp > b.greptime_timestamp WHERE \
              a.usage_user > 99 AND a.usage_system > 99
            as-of-all: SELECT avg(a.usage_user - b.usage_system) FROM %1$s a ASOF JOIN %1$s b ON \
              a.hostname = b.hostname AND a.greptime_timestamp > b.greptime_timestamp
            reading-before: SELECT avg(usage_user - (SELECT usage_user FROM %1$s b WHERE \
              b.hostname = a.hostname AND b.greptime_timestamp < a.greptime_timestamp ORDER BY \
              b.greptime_timestamp DESC LIMIT 1)) FROM %1$s a WHERE usage_user > 90
            half-minute-before: SELECT a.team, max(b.usage_system) FROM %1$s a JOIN %1$s b ON \
              a.hostname = b.hostname AND b.greptime_timestamp BETWEEN a.greptime_timestamp - \
              INTERVAL 30 SECOND AND a.greptime_timestamp WHERE a.usage_user > 90 GROUP BY 1
            profile: SELECT region, count(DISTINCT hostname), count(DISTINCT usage_user), \
              count(DISTINCT usage_idle), median(usage_user), mad(usage_user) FROM %1$s GROUP BY 1
            after-peaks: SELECT c.region, avg(c.usage_idle) FROM (SELECT hostname, \
              min(greptime_timestamp) AS peak FROM %1$s WHERE usage_user > 90 GROUP BY 1) p JOIN \
              %1$s c ON c.hostname = p.hostname AND c.greptime_timestamp BETWEEN peak AND peak + \
              INTERVAL 4 HOUR GROUP BY 1
            quartiles: SELECT quartile, avg(usage_system) FROM (SELECT *, ntile(4) OVER (PARTITION \
              BY hostname ORDER BY usage_user) AS quartile FROM %1$s) GROUP BY 1
            streaks: SELECT hostname, max(length) FROM (SELECT hostname, count(*) AS length FROM \
              (SELECT *, count_if(usage_user <= 90) OVER (PARTITION BY hostname ORDER BY \
              greptime_timestamp) AS streak FROM %1$s) GROUP BY hostname, streak) GROUP BY 1
            trends: SELECT hostname, max(slope) FROM (SELECT hostname, regr_slope(usage_user, \
              usage_system) OVER (PARTITION BY hostname ORDER BY greptime_timestamp ROWS 60 \
              PRECEDING) AS slope FROM %1$s) WHERE isfinite(slope) GROUP BY 1
            moving-distinct: SELECT hostname, avg(n) FROM (SELECT hostname, count(DISTINCT \
              usage_user) OVER (PARTITION BY hostname ORDER BY greptime_timestamp ROWS 60 \
              PRECEDING) AS n FROM %1$s) GROUP BY 1
            moving-decimals: SELECT hostname, max(a) FROM (SELECT hostname, avg(usage_user * 0.5) \
              OVER (PARTITION BY hostname ORDER BY greptime_timestamp ROWS 60 PRECEDING) AS a \
              FROM %1$s) GROUP BY 1
            last-values: SELECT hostname, (array_agg(usage_user ORDER BY greptime_timestamp \
              DESC))[1:3] FROM %1$s GROUP BY 1
            logarithms: SELECT region, exp(avg(ln(1 + usage_user * usage_idle))) FROM %1$s GROUP \
              BY region
            random-rows: SELECT * FROM %1$s ORDER BY random() LIMIT 100
            each-time: SELECT greptime_timestamp, region, max(usage_user) FROM %1$s GROUP BY 1, 2
            heat-map: SELECT date_trunc('minute', greptime_timestamp), floor(usage_user / 10), \
              count(*) FROM %1$s GROUP BY 1, 2
            active-hosts: SELECT date_trunc('minute', greptime_timestamp) AS minute, \
            count(DISTINCT hostname) FROM %1$s GROUP BY minute ORDER BY minute
            sum-of-averages: SELECT minute, sum(mean) FROM (SELECT hostname, date_trunc('minute', \
            greptime_timestamp) AS minute, avg(usage_user) AS mean FROM %1$s GROUP BY hostname, \
            minute) GROUP BY minute ORDER BY minute
            """;

    /// The queries by their names, in the order in which they are asked.
    public static Map<String, String> of(String table) {
        var queries = new LinkedHashMap<String, String>();
        QUERIES.lines()
                .map(line -> line.split(": ", 2))
                .forEach(parts -> queries.put(parts[0], parts[1].formatted(table)));
        return queries;
    }
}
