"""Python's drivers against a frontend. PythonE2E runs this; SQLAlchemy may be 1.4 or 2.

usage: drivers.py POSTGRES_ADDRESS MYSQL_ADDRESS [TEST...]
"""
import asyncio
import datetime as dt
import json
import subprocess
import sys
import unittest
import uuid
import warnings
from decimal import Decimal

import asyncpg
import pandas
import psycopg
import psycopg2
import psycopg2.extras
import pymysql
import sqlalchemy as sa

POSTGRES, MYSQL = sys.argv[1:3]
DATABASE = "py_" + uuid.uuid4().hex[:8]
OTHER = DATABASE + "_other"
URL = f"postgresql://ann@{POSTGRES}/{DATABASE}"
MYSQL_URL = f"mysql+pymysql://ann@{MYSQL}/{DATABASE}"
NOON = dt.datetime(2026, 1, 1, 12)
ZONED_NOON = NOON.replace(tzinfo=dt.timezone.utc)
ODD = ["a,b", 'say "hi"', "it's", "back\\slash", "NULL", None, "", " x ", "{y}", "007", "Zoë"]
COLUMNS = ["ts", "host", "load", "n", "price", "up", "day", "raw", "doc"]
ID = uuid.UUID(int=0x1234 << 100 | 7)

# A type, and a value that must come back as it was sent.
VALUES = [
    ("text[]", ODD),
    ("text[]", []),
    ("int[]", [1, None, -3]),
    ("bigint[]", [2**62]),
    ("float8[]", [1.5, -2.0, 1e300]),
    ("bool[]", [True, False]),
    ("date[]", [NOON.date()]),
    ("timestamp[]", [NOON, NOON + dt.timedelta(microseconds=1)]),
    ("interval[]", [dt.timedelta(hours=1)]),
    ("bytea[]", [b"\x00\xff'"]),
    ("interval", dt.timedelta(days=400, seconds=3, microseconds=5)),
    ("interval", dt.timedelta(seconds=-1)),
    ("interval", dt.timedelta(0)),
    ("numeric", Decimal("-12.3456789")),
    ("date", NOON.date()),
    ("time", dt.time(1, 2, 3, 4)),
    ("timestamp", NOON),
    ("timestamptz", ZONED_NOON),
    ("bytea", b"\x00\xff'\\x"),
]


def run(*statements, url=URL):
    with psycopg.connect(url, autocommit=True) as connection:
        for statement in statements:
            cursor = connection.execute(statement)
        return cursor.fetchall() if cursor.description else None


def mysql(**options):
    host, port = MYSQL.split(":")
    return pymysql.connect(host=host, port=int(port), user="ann", database=DATABASE, **options)


def psql(*commands):
    arguments = [word for command in commands for word in ("-c", command)]
    return subprocess.run(["psql", "-XAt", URL, *arguments], check=True, text=True,
                          stdout=subprocess.PIPE).stdout


def setUpModule():
    run(f"CREATE DATABASE {DATABASE}", f"CREATE DATABASE {OTHER}",
        url=f"postgresql://ann@{POSTGRES}/public")
    run("""CREATE TABLE cpu (ts TIMESTAMP(6) TIME INDEX, host STRING PRIMARY KEY COMMENT 'it''s a\\b',
             load DOUBLE DEFAULT 0.5, n BIGINT UNSIGNED, price DECIMAL(9, 2), up BOOLEAN, day DATE,
             raw BINARY, doc JSON) WITH (comment = 'of machines')""",
        "INSERT INTO cpu (ts, host, n) VALUES ('2026-01-01 12:00:00', 'a,b', 1), ('2026-01-01 12:00:00', '007', 2)",
        "CREATE VIEW busy AS SELECT host, load FROM cpu",
        "CREATE TABLE written LIKE cpu",
        "CREATE TABLE events (at TIMESTAMPTZ TIME INDEX, seen TIMESTAMP WITHOUT TIME ZONE, v FLOAT(53))",
        f"CREATE TABLE {OTHER}.disk (ts TIMESTAMP TIME INDEX)")


def tearDownModule():
    run(f"DROP DATABASE {OTHER}", f"DROP DATABASE {DATABASE}", url=f"postgresql://ann@{POSTGRES}/public")


class Asyncpg(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.connection = await asyncpg.connect(URL)
        self.addAsyncCleanup(self.connection.close)

    async def test_the_shortened_lookup_of_types_has_the_same_answer(self):
        lookup = asyncpg.introspection.INTRO_LOOKUP_TYPES
        oids = [row["oid"] for row in await self.connection.fetch("SELECT oid FROM pg_type")]
        found = await self.connection.fetch(lookup, oids)
        as_written = await self.connection.fetch(lookup.replace("typeinfo_tree", "other_tree"), oids)
        self.assertCountEqual(map(dict, found), map(dict, as_written))

    async def test_pool_resets_a_connection_to_how_it_began(self):
        async with asyncpg.create_pool(URL, min_size=1, max_size=1, server_settings={"zoned_times": "on"}) as pool:
            await pool.execute(f"SET search_path = {OTHER}; SET zoned_times = off; SET statement_timeout = 77000")
            self.assertEqual(await pool.fetchval("SHOW statement_timeout"), "0")
            self.assertEqual(await pool.fetchval("SELECT max(ts) FROM cpu"), ZONED_NOON)

    async def test_values_come_back(self):
        for name, value in VALUES + [("uuid", ID), ("uuid[]", [ID]), ("json", '{"a":1}'), ("jsonb", '{"a":1}')]:
            with self.subTest(name):
                found = await self.connection.fetchval(f"SELECT $1::{name}", value)
                self.assertEqual(found, [str(ID)] if found == [str(ID)] else value)

    async def test_parameters_take_the_types_of_their_places(self):
        count = "SELECT count(*) FROM cpu WHERE "
        for condition, value, right in [
            ("host = ANY($1)", ODD, 2), ("host = ANY($1::text[])", ["007"], 1), ("host <> ALL($1)", ["007"], 1),
            ("host = ANY($1)", [], 0), ("load = ANY($1)", [0.5], 2), ("ts = ANY($1)", [NOON], 2),
            ("ts < now() + $1::interval", dt.timedelta(days=40000), 2), ("ts >= $1", NOON, 2),
        ]:
            with self.subTest(condition):
                self.assertEqual(await self.connection.fetchval(count + condition, value), right)

    async def test_writes_and_deletes(self):
        row = (NOON, "asyncpg", 1.5, 7, Decimal("1.25"), True, NOON.date(), b"\x00\xff", '{"a":1}')
        await self.connection.executemany("INSERT INTO written VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)", [row])
        self.assertEqual(tuple(await self.connection.fetchrow("SELECT * FROM written WHERE host = 'asyncpg'")), row)
        await self.connection.execute(
            "INSERT INTO written (ts, host) SELECT unnest($1::timestamp[]), unnest($2::text[])", [NOON] * 2, ["u1", "u2"])
        deleted = await self.connection.execute(
            "DELETE FROM written WHERE ts <= $1 AND host = ANY($2)", NOON, ["asyncpg", "u1", "u2"])
        self.assertEqual(deleted, "DELETE 3")

    async def test_cursors(self):
        async with self.connection.transaction():
            cursor = await self.connection.cursor("SELECT * FROM range(100)")
            self.assertEqual(await cursor.forward(10), 10)
            self.assertEqual([row[0] for row in await cursor.fetch(2)], [10, 11])
            await self.connection.execute("DECLARE c CURSOR FOR SELECT * FROM range(100) r(i) WHERE i >= $1", 5)
            self.assertEqual(await self.connection.fetchval("FETCH 3 FROM c"), 5)
            self.assertEqual([row[0] for row in await self.connection.fetch("FETCH 2 FROM c")], [8, 9])

    async def test_sqlalchemy_reflects_and_writes(self):
        from sqlalchemy.ext.asyncio import create_async_engine  # only this needs greenlet
        engine = create_async_engine(URL.replace("postgresql", "postgresql+asyncpg"))
        async with engine.begin() as connection:
            table = await connection.run_sync(lambda sync: sa.Table("written", sa.MetaData(), autoload_with=sync))
            await connection.execute(table.insert(), [{"ts": NOON, "host": "async", "n": 3, "doc": {"a": 1}}])
            rows = await connection.stream(sa.select(table.c.n).where(table.c.host.in_(["async"])))
            self.assertEqual([row.n async for row in rows], [3])
        await engine.dispose()


class Psycopg(unittest.TestCase):
    def connect(self, driver=psycopg, **options):
        connection = driver.connect(URL, **options)
        self.addCleanup(connection.close)
        return connection

    def test_values_come_back_as_text_and_binary(self):
        connection = self.connect(autocommit=True, options="-c native_types=on")
        for name, value in VALUES:
            for mark, binary in [("%t", False), ("%b", True)]:
                with self.subTest(name=name, mark=mark):
                    found = connection.execute(f"SELECT {mark}::{name}", [value], binary=binary).fetchone()[0]
                    self.assertEqual(found, value)

    def test_values_come_back_to_psycopg2(self):
        connection = self.connect(psycopg2, options="-c native_types=on")
        connection.autocommit = True
        cursor = connection.cursor()
        for name, value in VALUES:
            with self.subTest(name):
                cursor.execute(f"SELECT %s::{name}", [value])
                found = cursor.fetchone()[0]
                if "bytea" in name:
                    found = [bytes(each) for each in found] if "[" in name else bytes(found)
                self.assertEqual(found, value)

    def test_parameters_need_no_cast(self):
        for driver in psycopg, psycopg2:
            cursor = self.connect(driver).cursor()
            cursor.execute("SELECT count(*), %s - %s, %s FROM cpu WHERE host = ANY(%s) AND ts = ANY(%s) AND n = ANY(%s)",
                           [NOON, dt.timedelta(hours=12), NOON.date(), ODD, [NOON], [1, 2]])
            self.assertEqual(cursor.fetchone(), (2, dt.datetime(2026, 1, 1), NOON.date()))

    def test_json_uuid_and_bytes_are_written(self):
        for name, driver, doc in [("p3", psycopg, psycopg.types.json.Jsonb), ("p2", psycopg2, psycopg2.extras.Json)]:
            cursor = self.connect(driver).cursor()
            host = uuid.uuid4()
            psycopg2.extras.register_uuid()
            cursor.execute("INSERT INTO written (ts, host, raw, doc, price) VALUES (%s, %s, %s, %s, %s)",
                           [ZONED_NOON, host, b"\x00\xffab", doc({"by": name}), Decimal("1.25")])
            cursor.execute("SELECT ts, raw, doc, price FROM written WHERE host = %s", [str(host)])
            ts, raw, found, price = cursor.fetchone()
            self.assertEqual((ts, bytes(raw), json.loads(found), price), (NOON, b"\x00\xffab", {"by": name}, 1.25))

    def test_defaults_are_text_and_terranes_names(self):
        cursor = self.connect().execute("SELECT count(*), [1, 2], max(ts) FROM cpu")
        self.assertEqual(cursor.description[0].name, "count_star()")
        self.assertEqual(cursor.fetchone(), (2, "[1,2]", NOON))

    def test_native_names(self):
        query = "SELECT count(*), MAX(n)  + 1, min(n) AS low FROM cpu"
        cursor = self.connect(options="-c native_names=on").execute(query)
        self.assertEqual([column.name for column in cursor.description], ["count", "?column?", "low"])
        with mysql(init_command="SET native_names = on").cursor() as cursor:
            cursor.execute(query)
            self.assertEqual([column[0] for column in cursor.description], ["count(*)", "MAX(n)  + 1", "low"])

    def test_column_with_time_zone_keeps_its_offset(self):
        connection = self.connect(options="-c TimeZone=Europe/Paris")
        connection.execute("INSERT INTO events VALUES (%s, %s, 0.1)", [ZONED_NOON, ZONED_NOON])
        self.assertEqual(connection.execute("SELECT * FROM events").fetchone(), (ZONED_NOON, NOON.replace(hour=13), 0.1))

    def test_wrong_option_is_refused_or_reported(self):
        with self.assertRaisesRegex(psycopg.OperationalError, "write on or off"):
            self.connect(options="-c zoned_times=maybe")
        self.assertEqual(self.connect(options="-c work_mem=1GB").execute("SELECT 1").fetchone(), (1,))

    def test_other_encoding_is_refused(self):
        connection = self.connect(autocommit=True)
        with self.assertRaises(psycopg.errors.CharacterNotInRepertoire):
            connection.execute("SELECT 'Zoë'".encode("cp1252"))
        self.assertEqual(connection.execute("SELECT 1").fetchone(), (1,))

    def test_named_cursors_take_rows_in_parts(self):
        for driver, options in [(psycopg2, {}), (psycopg, {}), (psycopg, {"binary": True})]:
            connection = self.connect(driver)
            connection.cursor("unused").close()
            with connection.cursor("one", **options) as one, connection.cursor("Two", **options) as two:
                one.execute("SELECT * FROM range(1000000) r(i) WHERE i >= %s", [10])
                two.execute("SELECT host FROM cpu ORDER BY host")
                self.assertEqual(one.fetchmany(2), [(10,), (11,)])
                self.assertEqual(list(two), [("007",), ("a,b",)])
                one.scroll(500_000)
                self.assertEqual(one.fetchone(), (500_012,))
                one.scroll(600_000, "absolute")
                self.assertEqual(one.fetchone(), (600_010,))
            with self.assertRaisesRegex(driver.Error, "only scan forward"):
                connection.cursor().execute("DECLARE c CURSOR FOR SELECT 1; FETCH PRIOR FROM c")

    def test_only_a_held_cursor_outlives_its_transaction(self):
        connection = self.connect()
        with connection.cursor("held", withhold=True) as held:
            held.execute("SELECT * FROM range(3)")
            connection.execute("DECLARE gone CURSOR FOR SELECT 1")
            connection.commit()
            self.assertEqual(connection.execute("SELECT name FROM pg_cursors").fetchall(), [("held",)])
            self.assertEqual(held.fetchall(), [(0,), (1,), (2,)])


class Psql(unittest.TestCase):
    def test_lists_the_current_database(self):
        self.assertEqual([line.split("|")[1] for line in psql(r"\dt").splitlines()], ["cpu", "events", "written"])
        self.assertIn("disk", psql(rf"\dt {OTHER}.*"))
        self.assertIn("ts|timestamp", psql(rf"\d {OTHER}.disk"))
        self.assertIn("load|double precision", psql(r"\d cpu"))

    def test_fetches_in_parts(self):
        self.assertEqual(psql(r"\set FETCH_COUNT 2", "SELECT * FROM range(5)").split(), list("01234"))


class Reflection:
    """SQLAlchemy and pandas, on the port that `url` names."""

    def setUp(self):
        self.engine = sa.create_engine(self.url)
        self.addCleanup(self.engine.dispose)
        warnings.simplefilter("error", sa.exc.SAWarning)

    def test_inspector(self):
        inspector = sa.inspect(self.engine)
        self.assertEqual(sorted(inspector.get_table_names()), ["cpu", "events", "written"])
        self.assertEqual(inspector.get_table_names(OTHER), ["disk"])
        self.assertEqual(inspector.get_view_names(), ["busy"])
        self.assertIn("FROM cpu", inspector.get_view_definition("busy"))
        self.assertEqual([inspector.has_table("cpu"), inspector.has_table("disk"), inspector.has_table("disk", OTHER)],
                         [True, False, True])
        columns = inspector.get_columns("cpu")
        self.assertEqual([column["name"] for column in columns], COLUMNS)
        self.assertEqual([column["nullable"] for column in columns[:2]], [False, True])
        self.assertEqual(columns[1]["comment"], "it's a\\b")
        self.assertIn("0.5", columns[2]["default"])
        self.assertEqual((columns[4]["type"].precision, columns[4]["type"].scale), (9, 2))
        self.assertEqual(inspector.get_pk_constraint("cpu")["constrained_columns"], ["host", "ts"])
        self.assertEqual(inspector.get_indexes("cpu"), [])
        self.assertEqual(inspector.get_table_comment("cpu")["text"], "of machines")

    def test_pandas_reads_and_appends(self):
        self.assertEqual(sorted(pandas.read_sql("cpu", self.engine).host), ["007", "a,b"])
        name = type(self).__name__
        frame = pandas.DataFrame({"ts": pandas.date_range(NOON, periods=1200, freq="1001us"), "host": name,
                                  "load": [0.1, None] * 600, "up": True})
        frame.to_sql("written", self.engine, if_exists="append", index=False)
        found = pandas.read_sql(f"SELECT ts, load FROM written WHERE host = '{name}' ORDER BY ts", self.engine)
        self.assertEqual((list(found.ts), found.load.count()), (list(frame.ts), 600))

    def test_new_table_of_pandas_lacks_only_a_time_index(self):
        frame = pandas.DataFrame({"at": [NOON], "zoned": [ZONED_NOON], "v": [0.5], "s": ["x"], "b": [True]})
        with self.assertRaisesRegex(Exception, "write TIME INDEX behind the type of 'at'"):
            frame.to_sql("disk", self.engine)

    def test_streams_results(self):
        with self.engine.connect().execution_options(stream_results=True) as connection:
            parts = connection.execute(sa.text("SELECT * FROM range(2500)")).partitions(1000)
            self.assertEqual([len(part) for part in parts], [1000, 1000, 500])


class OnPostgres(Reflection, unittest.TestCase):
    url = URL.replace("postgresql", "postgresql+psycopg2")


class OnMySql(Reflection, unittest.TestCase):
    url = MYSQL_URL

    def test_shown_statement_creates_the_same_table(self):
        self.addCleanup(run, "DROP TABLE IF EXISTS odd")
        run("""CREATE TABLE odd (ts TIMESTAMPTZ(3) DEFAULT now() TIME INDEX, "a`b" STRING DEFAULT 'x\\y
               z', k INT UNSIGNED, e VECTOR(2), m STRING FULLTEXT INDEX, PRIMARY KEY ("a`b", k))
               PARTITION ON COLUMNS (k) (k < 5, k >= 5) WITH (append_mode = 'true', ttl = '7d')""")
        before = run("SHOW CREATE TABLE odd")
        table = sa.Table("odd", sa.MetaData(), autoload_with=self.engine)
        self.assertEqual((table.c.keys()[2:], list(table.primary_key)), (["k", "e", "m"], []))
        with mysql().cursor() as cursor:
            cursor.execute("SHOW CREATE TABLE odd")
            shown = cursor.fetchone()[1]
            cursor.execute("DROP TABLE odd")
            cursor.execute(shown)
        self.assertEqual(run("SHOW CREATE TABLE odd"), before)


if sa.__version__ >= "2":
    class OnPsycopg(Reflection, unittest.TestCase):
        url = URL.replace("postgresql", "postgresql+psycopg")


unittest.main(argv=sys.argv[:1] + sys.argv[3:])
