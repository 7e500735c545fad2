package terrane.e2e.differential;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.differential.ReferenceTable.Merge;
import terrane.e2e.differential.ReferenceTable.ReferenceColumn;
import terrane.e2e.differential.ReferenceTable.Role;
import terrane.e2e.differential.TableClient.UnknownOutcomeException;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One table, from CREATE to DROP: random statements, and queries whose results are compared with
/// the reference. The seed decides the statements and their order.
public final class RandomTable {
    private static final int STEPS = 80;
    private static final Set<ReferenceType.Kind> NOT_PARTITIONED =
            Set.of(ReferenceType.Kind.BINARY, ReferenceType.Kind.DECIMAL);

    private static final int DIFFERENCES_SHOWN_MAX = 4;

    private final long seed;
    private final Random random;
    private final TestCluster cluster;
    private final TableClient client;
    private final ReferenceTable reference;
    private final RandomWrites writes;
    private String name;
    private int nextColumn;
    private int migrations;
    private int repartitions;

    /// The rule that the table has from the start, or may get later.
    private String partitionClause = "";

    public RandomTable(TestCluster cluster, long seed) {
        this.seed = seed;
        this.random = new Random(seed);
        random.nextLong(); // seeds that follow each other begin alike
        this.cluster = cluster;
        this.client = new TableClient(cluster);
        this.name = "diff_" + seed;
        this.reference = newReference();
        this.writes = new RandomWrites(reference, client, random, seed);
    }

    private ReferenceTable newReference() {
        var columns = new ArrayList<ReferenceColumn>();
        int tags = random.nextInt(4);
        for (int i = 0; i < tags; i++) {
            columns.add(column(ReferenceType.randomTag(random), Role.TAG));
        }
        columns.add(column(ReferenceType.randomTime(random), Role.TIME));
        int fields = 1 + random.nextInt(7);
        for (int i = 0; i < fields; i++) {
            columns.add(column(ReferenceType.random(random), Role.FIELD));
        }
        Collections.shuffle(columns, random);
        return new ReferenceTable(List.of(Merge.values()).get(random.nextInt(3)), columns);
    }

    private ReferenceColumn column(ReferenceType type, Role role) {
        int id = nextColumn++;
        var label = List.of("c%d", "C%d", "c %d", "c=%d", "größe,%d").get(random.nextInt(5));
        boolean isNullable = role != Role.TIME && random.nextInt(4) > 0;
        var preset =
                role == Role.FIELD && random.nextInt(3) == 0
                        ? Optional.of(type.common(random))
                        : Optional.empty();
        return new ReferenceColumn(id, label.formatted(id), type, role, isNullable, preset);
    }

    /// Runs the whole life of the table.
    ///
    /// @return how many of its regions moved
    public int run() throws IOException, InterruptedException {
        client.sql(create());
        try {
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            check(RandomQuery.all(name, reference));
            createAgain();
        } catch (UnknownOutcomeException e) {
            // The first attempt may still take effect, after later ones: there is nothing to check.
            client.note("ends: " + e.getMessage());
        }
        client.sql("DROP TABLE " + name + " NOW");
        return migrations;
    }

    private String create() {
        var parts = new ArrayList<String>();
        for (var column : reference.columns()) {
            parts.add(column.definition() + (column.role() == Role.TIME ? " TIME INDEX" : ""));
        }
        var tags = reference.columns(Role.TAG);
        if (!tags.isEmpty()) {
            var names = tags.stream().map(ReferenceColumn::sqlName).toList();
            parts.add("PRIMARY KEY (" + String.join(", ", names) + ")");
        }
        var options = new ArrayList<String>();
        options.add("followers = " + (random.nextInt(4) == 0 ? 1 : 0));
        options.add(
                switch (reference.merge()) {
                    case EVERY_ROW -> "append_mode = 'true'";
                    case LAST_ROW -> "merge_mode = 'last_row'";
                    case LAST_NON_NULL -> "merge_mode = 'last_non_null'";
                });
        partitionClause = partitions();
        var rule = random.nextInt(3) == 0 ? partitionClause : "";
        return "CREATE TABLE %s (%s)%s WITH (%s)"
                .formatted(name, String.join(", ", parts), rule, String.join(", ", options));
    }

    /// Splits the table by one of its tags.
    private String partitions() {
        var tags =
                reference.columns(Role.TAG).stream()
                        .filter(tag -> !NOT_PARTITIONED.contains(tag.type().kind()))
                        .toList();
        if (tags.isEmpty() || random.nextInt(3) == 0) {
            return "";
        }
        var tag = tags.get(random.nextInt(tags.size()));
        var bounds =
                Stream.of(tag.type().common(random), tag.type().common(random))
                        .sorted(tag.type()::compare)
                        .map(tag.type()::literal)
                        .distinct()
                        .toList();
        var rule =
                bounds.size() == 1
                        ? "%1$s < %2$s, %1$s >= %2$s"
                        : "%1$s < %2$s, %1$s >= %2$s AND %1$s < %3$s, %1$s >= %3$s";
        return " PARTITION ON COLUMNS (%s) (%s)"
                .formatted(
                        tag.sqlName(),
                        rule.formatted(tag.sqlName(), bounds.getFirst(), bounds.getLast()));
    }

    /// Replaces the table by one that the statement creates that shows it.
    private void createAgain() throws IOException, InterruptedException {
        var statement = shownStatement();
        client.sql("DROP TABLE " + name + " NOW");
        client.sql(statement);
        if (!shownStatement().equals(statement)) {
            throw failure(statement + "\ncreated " + shownStatement(), Set.of());
        }
    }

    private String shownStatement() throws IOException, InterruptedException {
        var json = client.sql("SHOW CREATE TABLE " + name).json();
        return json.at("/output/0/records/rows/0/1").asString();
    }

    private void step() throws IOException, InterruptedException, UnknownOutcomeException {
        int choice = random.nextInt(100);
        if (choice < 45) {
            writes.write(name);
        } else if (choice < 52) {
            delete();
        } else if (choice < 54) {
            truncate();
        } else if (choice < 62) {
            alter();
        } else if (choice < 70) {
            client.sql("ADMIN flush_table('" + name + "')");
        } else if (choice < 74) {
            client.sql("ADMIN compact_table('" + name + "')");
        } else if (choice < 77) {
            move();
        } else if (choice < 83) {
            repartition();
        } else if (choice < 88) {
            check(RandomQuery.all(name, reference));
        } else {
            check(RandomQuery.next(name, reference, random));
        }
    }

    private void delete() throws IOException, InterruptedException, UnknownOutcomeException {
        if (reference.merge() == Merge.EVERY_ROW) {
            return;
        }
        var condition = RandomQuery.condition(reference, random, 1);
        var reply = client.delete("DELETE FROM " + name + condition.where());
        long deleted = reference.delete(condition.test());
        if (reply.affectedRows() != deleted) {
            throw failure(
                    "%s deleted %d rows instead of %d"
                            .formatted(condition.where(), reply.affectedRows(), deleted),
                    Set.of());
        }
    }

    private void truncate() throws IOException, InterruptedException, UnknownOutcomeException {
        client.delete("TRUNCATE TABLE " + name);
        reference.delete(_ -> true);
    }

    private void alter() throws IOException, InterruptedException, UnknownOutcomeException {
        var fields = reference.columns(Role.FIELD);
        var field = fields.isEmpty() ? reference.time() : fields.get(random.nextInt(fields.size()));
        int choice = random.nextInt(fields.isEmpty() ? 3 : 8);
        switch (choice) {
            case 0 -> {
                if (random.nextInt(3) == 0) {
                    addByLine();
                } else {
                    add();
                }
            }
            case 1 -> {
                var renamed = "diff_" + seed + "_" + random.nextInt(1_000_000);
                alter("RENAME " + renamed);
                name = renamed;
            }
            case 2 -> {
                alter("SET ttl = '3650d'");
                reference.hideOldRows();
            }
            case 3 -> {
                alter("DROP COLUMN " + field.sqlName());
                reference.drop(field);
            }
            case 4 -> {
                Optional<Object> preset =
                        field.isNullable() && random.nextBoolean()
                                ? Optional.empty()
                                : Optional.of(field.type().common(random));
                var change =
                        preset.map(value -> "SET DEFAULT " + field.type().literal(value))
                                .orElse("DROP DEFAULT");
                alter("MODIFY COLUMN " + field.sqlName() + " " + change);
                reference.replace(field, field.presetTo(preset));
            }
            case 5 -> {
                var renamed = field.renamed(field.name() + "_" + field.id());
                alter("RENAME COLUMN " + field.sqlName() + " TO " + renamed.sqlName());
                reference.replace(field, renamed);
            }
            default -> {
                var wider = field.type().wider(random);
                if (wider.isPresent()) {
                    alter("MODIFY COLUMN " + field.sqlName() + " " + wider.get().sql());
                    reference.replace(field, field.as(wider.get()));
                }
            }
        }
    }

    private void addByLine() throws IOException, InterruptedException, UnknownOutcomeException {
        var kinds =
                List.of(
                        ReferenceType.Kind.STRING,
                        ReferenceType.Kind.DOUBLE,
                        ReferenceType.Kind.INT64,
                        ReferenceType.Kind.UINT64,
                        ReferenceType.Kind.BOOLEAN);
        int choice = random.nextInt(kinds.size());
        var type = ReferenceType.of(kinds.get(choice));
        var role = choice == 0 && random.nextBoolean() ? Role.TAG : Role.FIELD;
        var drawn = column(type, role);
        writes.writeNewColumn(
                name,
                new ReferenceColumn(drawn.id(), drawn.name(), type, role, true, Optional.empty()));
    }

    private void alter(String change) throws IOException, InterruptedException {
        var reply = client.trySql("ALTER TABLE " + name + " " + change);
        // The first attempt may have made the change, without a reply.
        if (!reply.isSuccess() && !reply.isRepeated()) {
            throw failure(change + ": " + reply.body(), Set.of());
        }
    }

    private void add() throws IOException, InterruptedException {
        boolean isTag = random.nextInt(4) == 0;
        var type = isTag ? ReferenceType.randomTag(random) : ReferenceType.random(random);
        var drawn = column(type, isTag ? Role.TAG : Role.FIELD);
        boolean fills = !isTag && reference.merge() != Merge.LAST_NON_NULL;
        boolean isNullable = drawn.isNullable() || !fills || drawn.preset().isEmpty();
        var column =
                new ReferenceColumn(
                        drawn.id(), drawn.name(), type, drawn.role(), isNullable, drawn.preset());
        int place = reference.columns().size();
        var position = isTag ? " PRIMARY KEY" : "";
        if (!isTag && random.nextInt(3) == 0) {
            place = random.nextInt(place + 1);
            position =
                    place == 0
                            ? " FIRST"
                            : " AFTER " + reference.columns().get(place - 1).sqlName();
        }
        alter("ADD COLUMN " + column.definition() + position);
        reference.add(place, column, fills);
    }

    /// Begins to move a region, and does not wait for the end.
    private void move() throws IOException, InterruptedException {
        var regions = new Admin(cluster).route(name);
        var region = regions.get(random.nextInt(regions.size()));
        int step = 1 + random.nextInt(TestCluster.DATANODES - 1);
        if (region.leader().isPresent()) {
            int from = region.leader().get();
            int to = (from + step) % TestCluster.DATANODES;
            var sql = "ADMIN migrate_region(%s, %d, %d)".formatted(region.region(), from, to);
            migrations += client.trySql(sql).isSuccess() ? 1 : 0;
        }
    }

    /// Splits or merges, and goes on without waiting. Many requests are refused: the table has no
    /// tags, or another one is under way.
    private void repartition() throws IOException, InterruptedException {
        var regions = new Admin(cluster).route(name);
        int place = random.nextInt(regions.size());
        var region = regions.get(place).region();
        boolean isMerge = random.nextInt(5) < 2;
        var sql =
                isMerge && place > 0
                        ? "ADMIN merge_regions(%s, %s)"
                                .formatted(regions.get(place - 1).region(), region)
                        : "ADMIN split_region(%s)".formatted(region);
        if (regions.size() == 1 && isMerge && !partitionClause.isEmpty()) {
            sql = "ALTER TABLE %s%s WITH (wait = false)".formatted(name, partitionClause);
        }
        if (place == regions.size() - 1 && random.nextInt(4) == 0) {
            sql =
                    "ALTER TABLE %s PARTITION BY HASH PARTITIONS %d WITH (wait = false)"
                            .formatted(name, 1 + random.nextInt(5));
        }
        repartitions += client.trySql(sql).isSuccess() ? 1 : 0;
    }

    /// How many splits and merges have begun.
    public int repartitions() {
        return repartitions;
    }

    private void check(RandomQuery query) throws IOException, InterruptedException {
        for (var way : TableClient.WAYS) {
            check(query, way);
        }
    }

    private void check(RandomQuery query, String way) throws IOException, InterruptedException {
        var answer = client.select(query.sql(), way);
        var missing = without(query.rows(), answer.rows());
        var unexpected = without(answer.rows(), query.rows());
        if (missing.isEmpty() && unexpected.isEmpty()) {
            return;
        }
        var text = new StringBuilder(way + query.sql());
        text.append("\n  ").append(answer.columns());
        missing.stream().limit(DIFFERENCES_SHOWN_MAX).forEach(r -> text.append("\n- ").append(r));
        unexpected.stream()
                .limit(DIFFERENCES_SHOWN_MAX)
                .forEach(r -> text.append("\n+ ").append(r));
        text.append("\n%d missing, %d unexpected".formatted(missing.size(), unexpected.size()));
        throw failure(text.toString(), times(answer, missing, unexpected));
    }

    private static List<List<String>> without(List<List<String>> rows, List<List<String>> others) {
        var counts = new HashMap<List<String>, Integer>();
        others.forEach(row -> counts.merge(row, 1, Integer::sum));
        return rows.stream().filter(row -> counts.merge(row, -1, Integer::sum) < 0).toList();
    }

    /// Returns the times of the first rows that differ, if the result has the time.
    private Set<BigInteger> times(
            Answer answer, List<List<String>> missing, List<List<String>> unexpected) {
        int index = answer.columns().indexOf(reference.time().name());
        var times = new HashSet<BigInteger>();
        if (index >= 0) {
            for (var rows : List.of(missing, unexpected)) {
                rows.stream()
                        .limit(1)
                        .map(row -> new BigDecimal(row.get(index)).toBigIntegerExact())
                        .forEach(times::add);
            }
        }
        return times;
    }

    private AssertionError failure(String difference, Collection<BigInteger> times) {
        var columns =
                reference.columns().stream()
                        .map(ReferenceColumn::definition)
                        .collect(Collectors.joining(", "));
        return new AssertionError(
                """
                repeat with -Dterrane.seed=%d
                %s
                %s %s now has %s
                requests, with the rows of one time that differs:
                %s\
                """
                        .formatted(
                                seed,
                                difference,
                                name,
                                reference.merge(),
                                columns,
                                client.history(times)));
    }
}
