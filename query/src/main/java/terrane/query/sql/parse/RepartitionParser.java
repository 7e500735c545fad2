package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.migration.MigrationPlan;
import terrane.core.partition.PartitionExpr;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Durations;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Parses what follows the table's name in these statements:
///
///     ALTER TABLE t SPLIT PARTITION (a) INTO (b, c)
///     ALTER TABLE t MERGE PARTITION (a, b)
///     ALTER TABLE t REPARTITION (a, …) INTO (b, …)
///     ALTER TABLE t PARTITION ON COLUMNS (c, …) (a, …)
///     ALTER TABLE t PARTITION BY HASH (c) PARTITIONS n
///     ALTER TABLE t PARTITION BY BATCH PARTITIONS n
final class RepartitionParser {
    private final Cursor cursor;
    private Duration timeout = MigrationPlan.Limits.DEFAULT.replayTimeout();
    private Optional<Duration> maxPause = Optional.empty();
    private boolean isDryRun;
    private boolean waits;

    private RepartitionParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// @return empty, and nothing is consumed, if it is another ALTER TABLE
    static Optional<Statement> parse(Cursor cursor, TableName table) {
        return new RepartitionParser(cursor)
                .order()
                .map(order ->
                        new Statement.Repartition(
                                table, order, options(cursor, /* waits= */ true)));
    }

    /// Parses `WITH (…)`, if it follows.
    ///
    /// @param waits unless an option says otherwise
    static Statement.RepartitionOptions options(Cursor cursor, boolean waits) {
        var parser = new RepartitionParser(cursor);
        parser.waits = waits;
        parser.options();
        return new Statement.RepartitionOptions(
                new MigrationPlan.Limits(parser.timeout, parser.maxPause, parser.isDryRun),
                parser.waits);
    }

    private Optional<Function<Table, RepartitionOrder>> order() {
        if (cursor.at("PARTITION") && cursor.following().is("BY")) {
            cursor.advance();
            var rule = later(cursor.advance(), skipHash());
            return Optional.of(table -> {
                var ranges = PartitionParser.parse(rule.get(), table.schema());
                return new RepartitionOrder.ByHash(
                        table.id(), ranges.hash().orElseThrow(), ranges.regionCount());
            });
        }
        if (cursor.at("PARTITION") && cursor.following().is("ON")) {
            cursor.advance();
            var first = cursor.advance();
            cursor.expect("COLUMNS");
            var _ = skipBrackets();
            var rule = later(first, skipBrackets());
            return Optional.of(table ->
                    replace(
                            table,
                            List.of(),
                            atLeastTwo(
                                    PartitionParser.parse(rule.get(), table.schema()).regions(),
                                    "PARTITION ON COLUMNS")));
        }
        if (cursor.accept("MERGE", "PARTITION")) {
            var from = conditions();
            return Optional.of(table ->
                    replace(table, atLeastTwo(from.apply(table), "MERGE PARTITION"), List.of()));
        }
        if (!cursor.accept("SPLIT", "PARTITION") && !cursor.accept("REPARTITION")) {
            return Optional.empty();
        }
        var from = conditions();
        cursor.expect("INTO");
        var into = conditions();
        return Optional.of(table -> replace(table, from.apply(table), into.apply(table)));
    }

    private static RepartitionOrder replace(
            Table table, List<PartitionExpr> from, List<PartitionExpr> into) {
        return new RepartitionOrder.Replace(table.id(), from, into);
    }

    private static List<PartitionExpr> atLeastTwo(List<PartitionExpr> conditions, String clause) {
        if (conditions.size() < 2) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s needs at least two conditions, as in (host < 'm', host >= 'm')",
                    clause);
        }
        return conditions;
    }

    private Function<Table, List<PartitionExpr>> conditions() {
        var list = later(cursor.token(), skipBrackets());
        return table -> PartitionParser.conditions(list.get(), table.schema());
    }

    /// Keeps some tokens until the table is known. They stay in their places, which errors name.
    private Supplier<Cursor> later(Token first, Token last) {
        var sql = cursor.sql();
        var text =
                sql.substring(0, first.begin()).replaceAll("[^\\n]", " ")
                        + sql.substring(first.begin(), last.end());
        var saved = cursor.of(text);
        return () -> saved.of(text);
    }

    /// Skips from `HASH` or `BATCH` to the number of partitions, and returns that.
    private Token skipHash() {
        if (!cursor.accept("BATCH")) {
            cursor.expect("HASH");
            if (cursor.token().isSymbol("(")) {
                var _ = skipBrackets();
            }
        }
        cursor.expect("PARTITIONS");
        return cursor.advance();
    }

    /// Skips from an opening bracket to the one that closes it, and returns that.
    private Token skipBrackets() {
        cursor.expectSymbol("(");
        for (int depth = 1; ; ) {
            if (cursor.token().kind() == Kind.END) {
                throw cursor.expected("')'");
            }
            var token = cursor.advance();
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
            if (depth == 0) {
                return token;
            }
        }
    }

    private void options() {
        if (!cursor.accept("WITH")) {
            return;
        }
        cursor.expectSymbol("(");
        do {
            option();
        } while (cursor.acceptSymbol(","));
        cursor.expectSymbol(")");
    }

    private void option() {
        var where = cursor.token();
        var name = TableOptions.name(cursor);
        cursor.expectSymbol("=");
        var value = cursor.advance();
        switch (name) {
            case "timeout" -> timeout = Durations.parse(name, value.text());
            case "max_pause" -> maxPause = Optional.of(Durations.parse(name, value.text()));
            case "dry_run" -> isDryRun = truth(value);
            case "wait" -> waits = truth(value);
            default ->
                    throw cursor.rejected(
                            where,
                            ErrorCode.INVALID_ARGUMENT,
                            "there is no option '"
                                    + name
                                    + "'; there are: timeout, wait, max_pause, dry_run");
        }
    }

    private boolean truth(Token value) {
        if (!value.text().matches("(?i)true|false")) {
            throw cursor.rejected(value, ErrorCode.INVALID_ARGUMENT, "expected true or false");
        }
        return Boolean.parseBoolean(value.text());
    }
}
