package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.PartitionRule;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.lineprotocol.Points;
import terrane.frontend.lineprotocol.Points.PointColumn;
import terrane.frontend.lineprotocol.PointsBinder;
import terrane.wire.message.FrontendRequest.AlterTable;
import terrane.wire.message.FrontendRequest.CreateTable;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/// Creates the tables and columns that arriving points need.
public final class AutoSchema {
    /// Other frontends may change the same table at the same time. Each round is one of their
    /// changes that came first.
    private static final int ROUNDS_MAX = 8;

    private final CatalogCache cache;
    private final DdlClient changer;

    /// One change at a time: a thousand clients that send the same new field cause one change.
    private final ReentrantLock changing = new ReentrantLock();

    public AutoSchema(CatalogCache cache, DdlClient changer) {
        this.cache = cache;
        this.changer = changer;
    }

    /// See [DdlClient#database].
    public String database(String name) throws InterruptedException {
        return changer.database(name);
    }

    /// @throws TerraneException.Rejected if the points cannot be written. Nothing is changed
    public void check(String schema, Points points) {
        var table = cache.table(TableName.of(schema, points.measurement()));
        if (table.isEmpty()) {
            PointsBinder.newSchema(points);
        } else {
            PointsBinder.missing(points, table.get().schema());
        }
    }

    /// The points as rows of their table, which has every column afterwards.
    ///
    /// @throws TerraneException.Rejected if a column exists with another type; nothing is changed
    public TableRows bind(String schema, Points points) throws InterruptedException {
        var name = TableName.of(schema, points.measurement());
        for (int round = 0; round < ROUNDS_MAX; round++) {
            var table = cache.table(name);
            if (table.isPresent() && missing(points, table.get()).isEmpty()) {
                return new TableRows(table.get(), PointsBinder.bind(points, table.get().schema()));
            }
            changing.lockInterruptibly();
            try {
                change(points, name);
            } finally {
                changing.unlock();
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.OVERLOADED, "table '%s' changes all the time", points.measurement());
    }

    /// See [DdlClient#existing].
    public Table existing(TableName name) throws InterruptedException {
        return changer.existing(name);
    }

    /// Creates a table, or adds the columns that it lacks. It adds none if a column has another
    /// type.
    public Table provide(CreateTable wanted) throws InterruptedException {
        var known = cache.table(wanted.name()).filter(table -> additions(wanted, table).isEmpty());
        if (known.isPresent()) {
            return known.get();
        }
        changing.lockInterruptibly();
        try {
            if (cache.table(wanted.name()).isEmpty()) {
                changer.create(wanted);
            }
            var additions = additions(wanted, existing(wanted.name()));
            if (!additions.isEmpty()) {
                changer.alter(new AlterTable(wanted.name(), additions));
            }
            return existing(wanted.name());
        } finally {
            changing.unlock();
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
                .<TableAlteration>map(
                        column -> new TableAlteration.AddColumn(column, Optional.empty(), true))
                .toList();
    }

    private static List<PointColumn> missing(Points points, Table table) {
        return PointsBinder.missing(points, table.schema());
    }

    private void change(Points points, TableName name) throws InterruptedException {
        var table = cache.table(name);
        if (table.isEmpty()) {
            var options = new TreeMap<String, String>();
            options.put("merge_mode", "last_non_null");
            changer.create(
                    new CreateTable(
                            name,
                            PointsBinder.newSchema(points),
                            PartitionRule.SINGLE,
                            options,
                            true));
            return;
        }
        var columns = missing(points, table.get()).stream().map(AutoSchema::column).toList();
        if (!columns.isEmpty()) {
            changer.alter(new AlterTable(name, columns));
        }
    }

    private static TableAlteration column(PointColumn column) {
        var kind = column.kind();
        var added = new Column(1, column.name(), kind.type(), kind.semantic(), true);
        return new TableAlteration.AddColumn(added, Optional.empty(), true);
    }
}
