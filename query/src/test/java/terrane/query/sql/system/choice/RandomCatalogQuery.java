package terrane.query.sql.system.choice;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Joins system views at random, with conditions that narrow them and others that only seem to.
final class RandomCatalogQuery {
    /// Each with its columns for an OID, a name, a database and the OID of that.
    private static final List<String> VIEWS =
            List.of(
                    "pg_class oid relname - relnamespace",
                    "pg_class reltoastrelid relname - relnamespace",
                    "pg_namespace - - nspname oid",
                    "pg_index indexrelid - - -",
                    "pg_constraint conrelid conname - connamespace",
                    "pg_attrdef adrelid - - -",
                    "pg_description objoid - - -",
                    "pg_inherits inhrelid - - -",
                    "pg_stat_user_tables relid relname schemaname -",
                    "information_schema.tables table_id table_name table_schema -",
                    "information_schema.partitions - table_name table_schema -",
                    "information_schema.columns - table_name table_schema -");

    private final Random random;
    private int aliases;

    /// @param kind its place in a line of [#VIEWS]
    private record Named(String text, int kind) {}

    private record Clause(String text, List<Named> columns) {}

    RandomCatalogQuery(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    String query() {
        var from = from(1 + random.nextInt(3));
        var items = from.columns.stream().map(this::item).collect(Collectors.joining(", "));
        return "select count(*), sum(hash(%s)) from %s where %s"
                .formatted(items, from.text, condition(from.columns, 2));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private String oneOf(String choices) {
        return pick(List.of(choices.split(";", -1)));
    }

    private String item(Named column) {
        return column.kind == 1
                ? oneOf(
                                "?;?;?;?;obj_description(?);pg_table_is_visible(?); ?::regclass;"
                                        + " col_description(?, 1);obj_description(? + 1)")
                        .replace("?", column.text)
                : column.text;
    }

    private Clause from(int count) {
        if (count == 1) {
            return random.nextInt(4) == 0 ? subquery() : view();
        }
        int leftCount = 1 + random.nextInt(count - 1);
        var left = from(leftCount);
        var right = from(count - leftCount);
        var all = Stream.concat(left.columns.stream(), right.columns.stream()).toList();
        String on =
                equality(left.columns, right.columns)
                        + oneOf(";; and ?; and ?; or ?")
                                .replace(
                                        "?",
                                        test(pick(all)).replace("pg_table_is_visible", "1025 < "));
        String type = oneOf("inner;inner;inner;left;left;left;right;full;anti");
        return new Clause(
                "(%s %s join %s on %s)".formatted(left.text, type, right.text, on),
                type.equals("anti") ? left.columns : all);
    }

    private Clause view() {
        var words = pick(VIEWS).split(" ", -1);
        String alias = "r" + aliases++;
        return new Clause(
                words[0] + " " + alias,
                IntStream.range(1, words.length)
                        .filter(i -> !words[i].equals("-"))
                        .mapToObj(i -> new Named(alias + "." + words[i], i))
                        .toList());
    }

    private Clause subquery() {
        var inner = from(random.nextInt(5) == 0 ? 2 : 1);
        String alias = "r" + aliases++;
        var items = new ArrayList<String>();
        var columns = new ArrayList<Named>();
        for (var column : inner.columns) {
            columns.add(new Named(alias + ".c" + items.size(), column.kind));
            items.add(column.text + " as c" + items.size());
        }
        columns.add(new Named(alias + ".n", 0));
        String where = random.nextBoolean() ? "true" : test(pick(inner.columns));
        return new Clause(
                "(select %s, %s as n from %s where %s %s) %s"
                        .formatted(
                                String.join(", ", items),
                                oneOf("1;1;count(*) over ()"),
                                inner.text,
                                where,
                                oneOf(";;order by all;order by all limit 5"),
                                alias),
                columns);
    }

    private String equality(List<Named> left, List<Named> right) {
        var pairs =
                left.stream()
                        .flatMap(a ->
                                right.stream()
                                        .filter(b -> a.kind == b.kind)
                                        .map(b -> a.text + " = " + b.text))
                        .toList();
        return pairs.isEmpty()
                ? "hash(%s) %% 7 = hash(%s) %% 7".formatted(pick(left).text, pick(right).text)
                : pick(pairs);
    }

    private String condition(List<Named> columns, int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(8)) {
            case 1, 2 ->
                    "(%s %s %s)"
                            .formatted(
                                    condition(columns, depth - 1),
                                    oneOf("and;and;or;and not"),
                                    condition(columns, depth - 1));
            case 3, 4 -> membership(columns);
            default -> test(pick(columns));
        };
    }

    private String membership(List<Named> columns) {
        var inner = view();
        String equal = equality(columns, inner.columns);
        String rest = " from " + inner.text + " where " + test(pick(inner.columns));
        return oneOf(";;not ")
                + (random.nextBoolean()
                        ? "exists (select 1" + rest + " and " + equal
                        : equal.replace(" = ", " in (select ") + rest)
                + ")";
    }

    private String test(Named column) {
        String form =
                switch (column.kind) {
                    case 1 ->
                            oneOf(
                                    "? = 1024;? in (1028, 2147484676, 0);? = 'up'::regclass;? ="
                                        + " to_regclass('other.CPU');pg_table_is_visible(?);? is"
                                        + " null;? = '1029';? = 0;? > 1029");
                    case 2 ->
                            oneOf(
                                    "? = '#';'#_pkey' = ?;? in ('#', 'cpu');? like 'node_l%';? like"
                                        + " 'node\\_%';? ilike '#';lower(?) = 'logs';? ~"
                                        + " '^(cpu|up.*)$';? ~* 'LOG';? <> '#';quote_ident(?) ="
                                        + " '\"Logs\"';? is null;? collate nocase = 'LOGS';? not"
                                        + " like '#'");
                    case 3 ->
                            oneOf(
                                    "? = 'other';? = current_schema();upper(?) like 'PUB%';? is"
                                            + " distinct from 'other'");
                    default -> oneOf("? > 0;? is null");
                };
        return form.replace("?", column.text).replace("#", pick(SmallCatalog.NAMES));
    }
}
