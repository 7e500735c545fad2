package terrane.query.sql.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.SelectDescription;
import terrane.query.execute.SelectExecutor;
import terrane.query.result.CollectedRows;
import terrane.query.result.QueryResult;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.SelectTest;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Optional;

/// Asks what the clients of PostgreSQL and MySQL ask a database about itself.
class SystemCatalogTest {
    private static final String ANSWERS =
            """
            select oid, relname, relkind from pg_class order by 1|[[1024, cpu, r], [2147484672, \
            cpu_pkey, i]]
            select c.relname from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid \
            = c.relnamespace where c.relkind in ('r', 'v') and n.nspname !~ '^pg_' and \
            pg_catalog.pg_table_is_visible(c.oid)|[[cpu]]
            select relname from pg_class where relname operator(pg_catalog.~) '^(cpu)$' collate \
            pg_catalog.default|[[cpu]]
            select relname from pg_class where relkind = any ('{r,p}') and oid \
            operator(pg_catalog.=) any (array[1024]::pg_catalog.oid[])|[[cpu]]
            select attname, pg_catalog.format_type(atttypid, atttypmod), attnotnull from \
            pg_attribute where attrelid = '1024' and attnum > 0 order by attnum|[[host, text, \
            false], [ts, timestamp without time zone, true], [load, double precision, false], \
            [price, numeric(9,2), false]]
            select (select pg_get_expr(d.adbin, d.adrelid) from pg_attrdef d where d.adrelid = \
            a.attrelid and d.adnum = a.attnum) from pg_attribute a where attname = 'load'|[[0.5]]
            select pg_catalog.col_description('cpu'::regclass, 1)|[[the machine]]
            select conname, pg_get_constraintdef(oid, true) from pg_constraint where conrelid = \
            'public.cpu'::regclass|[[cpu_pkey, PRIMARY KEY (host, ts)]]
            select (information_schema._pg_expandarray(conkey)).n, \
            (information_schema._pg_expandarray(conkey)).x from pg_constraint|[[1, 1], [2, 2]]
            select pg_get_indexdef(indexrelid) from pg_index|[[CREATE UNIQUE INDEX cpu_pkey ON \
            public.cpu USING btree (host, ts)]]
            select 1024::oid::regclass::text, 20::regtype, 'pg_type'::regclass::oid|[[cpu, \
            bigint, 1247]]
            select typname, typarray from pg_catalog.pg_type where oid in (23, 1007) order by \
            oid|[[int4, 1007], [_int4, 0]]
            select current_setting('server_version_num')::int / 10000 >= 16, \
            current_setting('search_path')|[[true, public]]
            select current_schema(), current_database(), current_user, session_user, \
            (current_schemas(true))[1]|[[public, public, ann, ann, pg_catalog]]
            select s[i] from generate_series(1, array_upper(string_to_array('a,b', ','), 1)) as \
            i, string_to_array('a,b', ',') s|[[a], [b]]
            select quote_ident('cpu'), quote_ident('Cpu'), parse_ident('public."Cpu"')[2]|[[cpu, \
            "Cpu", Cpu]]
            select has_table_privilege('cpu', 'SELECT'), has_table_privilege('cpu', \
            'INSERT')|[[true, false]]
            select to_regtype('integer'), to_regtype('hstore'), to_regclass('public.cpu'), \
            to_regclass('other.cpu')|[[23, null, 1024, null]]
            select polname from pg_policy where polroles = '{0}'|[]
            select string_agg(word, ',') from pg_catalog.pg_get_keywords() where word <> all \
            ('{clone,kill,snapshot}'::text[])|[[undrop]]
            select current_setting('default_table_access_method'::varchar), \
            current_setting(null::varchar) is null|[[heap, true]]
            select setting from pg_settings where name = 'DateStyle'|[[ISO, MDY]]
            select @@session.auto_increment_increment as a, @@version_comment|[[1, Terrane]]
            with pg_class as (select 7 as relname) select relname from pg_class|[[7]]
            select table_name, names[2], positions[2] from pg_catalog.terrane_keys|[[cpu, ts, 2]]
            show search_path|[[public]]
            show transaction isolation level|[[read uncommitted]]
            show full tables from `public` like 'c%'|[[cpu, BASE TABLE]]
            show tables where tables = 'cpu'|[[cpu]]
            show databases where database like 'p%'|[[public]]
            show columns from cpu|[[host, string, YES, PRI, null, , String], [ts, timestamp(3), \
            NO, TIME INDEX, null, , TimestampMillisecond], [load, double, YES, , 0.5, , \
            Float64], [price, decimal(9, 2), YES, , null, , Decimal(9, 2)]]
            show full columns from cpu in public like 'host'|[[host, string, utf8_bin, YES, PRI, \
            null, the machine, select,insert, , String]]
            show index from cpu where key_name = 'PRIMARY'|[[cpu, 0, PRIMARY, 1, host, A, null, \
            null, null, YES, PRIMARY, , , YES, null]]
            show character set like 'UTF%'|[[utf8, UTF-8 Unicode, utf8_bin, 4]]
            show session variables like 'auto\\_%'|[[auto_increment_increment, 1]]
            show collation|[[utf8_bin, utf8, 1, Yes, Yes, 1]]
            show warnings|[]
            select table_name, constraint_type from information_schema.table_constraints order \
            by 2|[[cpu, PRIMARY KEY], [cpu, TIME INDEX]]
            select schema_name from information_schema.schemata order by 1|[[greptime_private], \
            [information_schema], [public]]
            """;

    @TempDir private static Path folder;
    private static DuckDatabase database;
    private static final Cluster CLUSTER = new Cluster();

    @BeforeAll
    static void start() {
        var limits = new DuckDatabase.Limits(folder, 256L << 20, 2);
        database = DuckDatabase.open(limits, new SystemClock());
        CLUSTER.create(
                "create table cpu (host string comment 'the machine' primary key, ts timestamp(3)"
                        + " time index, load double default 0.5, price decimal(9, 2))");
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    private static QueryResult run(String sql) throws InterruptedException {
        var select = (Statement.Select) StatementParser.parse(sql).getFirst();
        var variables = new SessionVariables();
        variables.set(SessionVariables.USER, Optional.of("ann"));
        var plan =
                new SelectPlanner(database)
                        .plan(
                                select.sql(),
                                TableName.SCHEMA,
                                ZoneOffset.UTC,
                                CLUSTER.tables(),
                                variables);
        var rows = new CollectedRows();
        new SelectExecutor(database)
                .execute(
                        plan,
                        CLUSTER.tables(),
                        CLUSTER,
                        new SelectTest.Peers(),
                        SelectExecutor.TIMEOUT,
                        rows);
        return rows.result();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = ANSWERS)
    void questionsOfClientsAreAnswered(String sql, String rows) throws Exception {
        assertThat(run(sql).rows().toString()).isEqualTo(rows);
    }

    @Test
    void settingThatAParameterNamesIsDescribedAsText() throws Exception {
        var plan =
                new SelectPlanner(database)
                        .plan(
                                "select current_setting($1::varchar) as s",
                                TableName.SCHEMA,
                                ZoneOffset.UTC,
                                CLUSTER.tables(),
                                new SessionVariables());
        var described = SelectDescription.of(database, plan, Duration.ofMinutes(1));
        assertThat(described.parameters()).containsExactly("VARCHAR");
    }

    @Test
    void everyViewCanBeRead() throws Exception {
        for (var schema : new String[] {"information_schema", "pg_catalog"}) {
            for (var view : SystemCatalog.views(schema).toList()) {
                assertThat(run("select x.* from " + schema + "." + view + " as x").columns())
                        .as(view)
                        .isNotEmpty();
            }
        }
    }

    @Test
    void columnsKeepTheNamesThatPostgreSqlGivesThem() throws Exception {
        assertThat(run("select version(), current_schema(), @@autocommit").columns())
                .extracting(QueryResult.ResultColumn::name)
                .containsExactly("version", "current_schema", "@@autocommit");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    select 'cpus'::regclass|TABLE_NOT_FOUND|did you mean 'cpu'
                    select @@speed|UNSUPPORTED|SHOW VARIABLES lists them
                    select current_setting('memory_limit')|UNSUPPORTED|not allowed
                    select * from pg_catalog.pg_nothing|TABLE_NOT_FOUND|pg_nothing
                    """)
    void unknownNamesAreRefused(String sql, ErrorCode code, String message) {
        var refused = catchThrowableOfType(TerraneException.class, () -> run(sql));

        assertThat(refused.code()).isEqualTo(code);
        assertThat(refused).hasMessageContaining(message);
    }
}
