package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.time.ParallelTasks;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.wire.message.FrontendRequest.AlterTable;
import terrane.wire.message.FrontendRequest.CreateTable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Creates the tables and columns that arriving rows need. The tables of one request are changed at
/// the same time, so that they share the entries of the Raft log, the heartbeats that bring their
/// leases, and the reads of Kafka.
public final class AutoSchema {
    /// Other frontends may change the same table at the same time. Each round is one of their
    /// changes that came first.
    private static final int ROUNDS_MAX = 8;

    /// Changes under way: half of the requests that a metasrv takes from one connection.
    private static final int CHANGES_MAX = 512;

    /// The same for one request, which leaves room for others.
    private static final int REQUEST_CHANGES_MAX = 256;

    /// Fewer tables gain nothing from sharing a request.
    private static final int TOGETHER_MIN = 8;

    private final CatalogCache cache;
    private final DdlClient changer;
    private final Semaphore permits = new Semaphore(CHANGES_MAX, true);

    /// One change of a table at a time: a thousand clients that send the same new field cause one
    /// change. The latch opens when the change has ended.
    private final Map<TableName, CountDownLatch> changing = new ConcurrentHashMap<>();

    public AutoSchema(CatalogCache cache, DdlClient changer) {
        this.cache = cache;
        this.changer = changer;
    }

    /// @throws TerraneException.Rejected if the rows cannot be written. Nothing is changed
    void check(SchemalessRows rows) {
        cache.table(rows.table())
                .ifPresentOrElse(table -> rows.missing(table.schema()), rows::creation);
    }

    /// The rows bound to their tables, which have every column afterwards.
    ///
    /// @throws TerraneException.Rejected if a column exists with another type
    /// @throws TerraneException.Unavailable if the tables are not ready in time
    public List<TableRows> bind(List<SchemalessRows> all, WriteDeadline deadline)
            throws InterruptedException {

        for (int round = 0; ; round++) {
            var tables = new ArrayList<Table>(all.size());
            var unfit = new ArrayList<SchemalessRows>();
            for (var rows : all) {
                cache.table(rows.table())
                        .filter(table -> rows.missing(table.schema()).isEmpty())
                        .ifPresentOrElse(tables::add, () -> unfit.add(rows));
            }
            if (unfit.isEmpty()) {
                return IntStream.range(0, all.size())
                        .mapToObj(i ->
                                new TableRows(
                                        tables.get(i), all.get(i).bind(tables.get(i).schema())))
                        .toList();
            }
            if (round == ROUNDS_MAX) {
                throw TerraneException.unavailable(
                        ErrorCode.OVERLOADED,
                        "table '%s' changes all the time",
                        unfit.getFirst().table().table());
            }
            createTogether(unfit, SchemalessRows::table, SchemalessRows::creation, deadline);
            changeAll(unfit(unfit), SchemalessRows::table, this::adapt, deadline);
        }
    }

    /// Creates the tables and columns that it can.
    ///
    /// @return the tables that could not be created or extended, each with the reason
    /// @throws TerraneException.Unavailable if the tables are not ready in time
    Map<TableName, TerraneException.Rejected> adaptEach(
            List<SchemalessRows> all, WriteDeadline deadline) throws InterruptedException {
        var failures = new ConcurrentHashMap<TableName, TerraneException.Rejected>();
        var unfit = unfit(all);
        if (unfit.isEmpty()) {
            return failures;
        }
        createTogether(unfit, SchemalessRows::table, SchemalessRows::creation, deadline);
        changeAll(
                unfit(unfit),
                SchemalessRows::table,
                rows -> {
                    try {
                        adapt(rows);
                    } catch (TerraneException.Rejected e) {
                        failures.put(rows.table(), e);
                    }
                },
                deadline);
        if (!failures.isEmpty()) {
            // Another frontend may have changed a table first.
            deadline.await(() -> cache.refresh(deadline.remaining()));
        }
        return failures;
    }

    private List<SchemalessRows> unfit(List<SchemalessRows> all) {
        return all.stream().filter(rows -> !isFitting(rows)).toList();
    }

    /// Creates the missing tables, if there are many. It leaves those that another request is
    /// changing, and the reasons of refusals, to [#changeAll].
    private <T> void createTogether(
            List<T> needs,
            Function<T, TableName> nameOf,
            Function<T, CreateTable> creationOf,
            WriteDeadline deadline)
            throws InterruptedException {
        var missing =
                needs.stream().filter(need -> cache.table(nameOf.apply(need)).isEmpty()).toList();
        if (missing.size() < TOGETHER_MIN) {
            return;
        }
        deadline.await(() -> {
            var ended = new CountDownLatch(1);
            permits.acquire();
            try {
                var own = new ArrayList<CreateTable>();
                for (var need : missing) {
                    if (changing.putIfAbsent(nameOf.apply(need), ended) == null) {
                        findCreation(need, creationOf).ifPresent(own::add);
                    }
                }
                changer.createPlain(own);
            } catch (TerraneException.Rejected e) {
                // One table is too large. It is refused again, alone.
            } finally {
                permits.release();
                missing.forEach(need -> changing.remove(nameOf.apply(need), ended));
                ended.countDown();
            }
        });
    }

    private static <T> Optional<CreateTable> findCreation(
            T need, Function<T, CreateTable> creationOf) {
        try {
            return Optional.of(creationOf.apply(need));
        } catch (TerraneException.Rejected e) {
            return Optional.empty();
        }
    }

    private boolean isFitting(SchemalessRows rows) {
        try {
            return cache.table(rows.table())
                    .filter(table -> rows.missing(table.schema()).isEmpty())
                    .isPresent();
        } catch (TerraneException.Rejected e) {
            return false; // adapting it fails with the same reason
        }
    }

    private void adapt(SchemalessRows rows) throws InterruptedException {
        var table = cache.table(rows.table());
        if (table.isEmpty()) {
            changer.create(rows.creation());
            return;
        }
        var columns = rows.missing(table.get().schema());
        if (!columns.isEmpty()) {
            changer.alter(
                    new AlterTable(
                            rows.table(), columns.stream().map(AutoSchema::addition).toList()));
        }
    }

    private static TableAlteration addition(Column column) {
        return new TableAlteration.AddColumn(column, Optional.empty(), true);
    }

    /// Changes different tables at the same time, and one table in the order of the list.
    private <T> void changeAll(
            List<T> needs,
            Function<T, TableName> nameOf,
            ParallelTasks.Task<T> change,
            WriteDeadline deadline)
            throws InterruptedException {
        var byTable = new LinkedHashMap<TableName, List<T>>();
        needs.forEach(need ->
                byTable.computeIfAbsent(nameOf.apply(need), _ -> new ArrayList<>()).add(need));
        deadline.await(() ->
                ParallelTasks.forEach(
                        List.copyOf(byTable.entrySet()),
                        REQUEST_CHANGES_MAX,
                        table -> changeAlone(table.getKey(), table.getValue(), change)));
    }

    private <T> void changeAlone(TableName name, List<T> needs, ParallelTasks.Task<T> change)
            throws InterruptedException {
        var ended = new CountDownLatch(1);
        for (var other = changing.putIfAbsent(name, ended);
                other != null;
                other = changing.putIfAbsent(name, ended)) {
            other.await();
        }
        try {
            permits.acquire();
            try {
                for (var need : needs) {
                    change.run(need);
                }
            } finally {
                permits.release();
            }
        } finally {
            changing.remove(name);
            ended.countDown();
        }
    }

    /// Creates tables, or adds the columns that they lack. It adds none to a table in which a
    /// column has another type.
    ///
    /// @return the table for each element of `wanted`
    /// @throws TerraneException.Unavailable if the tables are not ready in time
    List<Table> provide(List<CreateTable> wanted, WriteDeadline deadline)
            throws InterruptedException {
        var unfit = wanted.stream().filter(each -> findFitting(each).isEmpty()).toList();
        if (!unfit.isEmpty()) {
            createTogether(unfit, CreateTable::name, each -> each, deadline);
            changeAll(unfit, CreateTable::name, this::change, deadline);
        }
        var tables = new ArrayList<Table>(wanted.size());
        for (var each : wanted) {
            tables.add(changer.existing(each.name()));
        }
        return tables;
    }

    private Optional<Table> findFitting(CreateTable wanted) {
        return cache.table(wanted.name()).filter(table -> additions(wanted, table).isEmpty());
    }

    private void change(CreateTable wanted) throws InterruptedException {
        if (cache.table(wanted.name()).isEmpty()) {
            changer.create(wanted);
        }
        var additions = additions(wanted, changer.existing(wanted.name()));
        if (!additions.isEmpty()) {
            changer.alter(new AlterTable(wanted.name(), additions));
        }
    }

    private static List<TableAlteration> additions(CreateTable wanted, Table table) {
        for (var column : wanted.schema().columns()) {
            var type = table.schema().column(column.name()).orElse(column).typeLabel();
            if (!type.equals(column.typeLabel())) {
                throw TerraneException.rejected(
                        ErrorCode.TYPE_MISMATCH,
                        "column '%s' of table '%s' is of type %s, given %s; nothing was written",
                        column.name(),
                        table.name().table(),
                        type,
                        column.typeLabel());
            }
        }
        return wanted.schema().columns().stream()
                .filter(column -> table.schema().column(column.name()).isEmpty())
                .map(AutoSchema::addition)
                .toList();
    }
}
