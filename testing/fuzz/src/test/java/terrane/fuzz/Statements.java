package terrane.fuzz;

import terrane.core.TableId;
import terrane.core.partition.PartitionChecker;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.value.InsertRows;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.TreeMap;

/// Reads Terrane's own SQL statements. A CREATE TABLE is printed as by SHOW CREATE TABLE and read
/// again; an INSERT is bound to a table of many types.
final class Statements {
    private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
    private static final TableSchema MANY_TYPES =
            created(
                            StatementParser.parse(
                                            """
                                            CREATE TABLE t (a STRING, b INT8, c UINT16, d BIGINT,
                                              e DOUBLE, f BOOLEAN, g BINARY, h TIMESTAMP(0),
                                              ts TIMESTAMP(3) TIME INDEX, PRIMARY KEY (a))
                                            """)
                                    .getFirst())
                    .schema();

    private Statements() {}

    static void read(byte[] input) {
        for (var statement : StatementParser.parse(new String(input, StandardCharsets.UTF_8))) {
            read(statement);
        }
    }

    private static void read(Statement statement) {
        switch (statement) {
            case Statement.CreateTable create -> writtenAgain(create);
            case Statement.Insert insert ->
                    InsertRows.bind(insert, MANY_TYPES, NOW.atZone(ZoneOffset.UTC))
                            .forEach(batch -> {
                                byte[] bytes = RowBatchCodec.encode(batch, MANY_TYPES);
                                SameBytes.check(
                                        bytes,
                                        RowBatchCodec.encode(
                                                RowBatchCodec.decode(bytes), MANY_TYPES));
                            });
            case Statement.Select select ->
                    StatementParser.parse(select.sql()).forEach(again -> same(select, again));
            case Statement.Explain explain -> read(explain.select());
            case Statement.CreateTableAs create -> read(create.query());
            case Statement.InsertQuery insert -> read(insert.query());
            case Statement.InsertComputed insert ->
                    insert.queries(Dialect.DEFAULT).forEach(Statements::read);
            case Statement.DropTable _,
                    Statement.ExplainTql _,
                    Statement.Delete _,
                    Statement.Truncate _,
                    Statement.AlterTable _,
                    Statement.RenameTable _,
                    Statement.Repartition _,
                    Statement.OfObject _,
                    Statement.CopyTo _,
                    Statement.CopyFrom _,
                    Statement.CopyDatabase _,
                    Statement.Admin _,
                    Statement.ShowTables _,
                    Statement.ShowDatabases _,
                    Statement.Describe _,
                    Statement.ShowCreateTable _,
                    Statement.CreateSnapshot _,
                    Statement.DropSnapshot _,
                    Statement.ShowSnapshots _,
                    Statement.CloneTable _,
                    Statement.CreateTableLike _,
                    Statement.UndropTable _,
                    Statement.Use _,
                    Statement.SetVariables _,
                    Statement.OfPrepared _,
                    Statement.Kill _,
                    Statement.CreateUser _,
                    Statement.SetPassword _,
                    Statement.CreateToken _,
                    Statement.ChangeUsers _,
                    Statement.ShowUsers _,
                    Statement.ShowTokens _,
                    Statement.ShowGrants _ -> {}
        }
    }

    private static void same(Statement.Select select, Statement again) {
        if (!(again instanceof Statement.Select other) || !other.sql().equals(select.sql())) {
            throw new AssertionError("'%s' became '%s'".formatted(select.sql(), again));
        }
    }

    private static void writtenAgain(Statement.CreateTable create) {
        PartitionChecker.validate(create.partitions(), create.schema());
        var text = CreateTablePrinter.print(table(create));
        var again = created(StatementParser.parse(text).getFirst());
        if (!CreateTablePrinter.print(table(again)).equals(text)
                || !again.schema().equals(create.schema())
                || !again.partitions().columns().equals(create.partitions().columns())) {
            throw new AssertionError("table became another: " + text + "\n" + create);
        }
    }

    private static Table table(Statement.CreateTable create) {
        return new Table(
                new TableId(1024),
                create.name(),
                create.schema(),
                create.partitions(),
                new TreeMap<>(create.options()));
    }

    private static Statement.CreateTable created(Statement statement) {
        if (statement instanceof Statement.CreateTable create) {
            return create;
        }
        throw new AssertionError("not a table: " + List.of(statement));
    }
}
