package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Randomness;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObjectCodec;
import terrane.core.catalog.ObjectKey;
import terrane.core.partition.PartitionOptions;
import terrane.core.partition.PartitionRule;
import terrane.core.table.AppendSwitch;
import terrane.core.table.Column;
import terrane.core.table.DroppedMetric;
import terrane.core.table.KeptOption;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.core.time.Clock;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.FrontendRequest.AlterTable;
import terrane.wire.message.FrontendRequest.CloneTable;
import terrane.wire.message.FrontendRequest.CreateTable;
import terrane.wire.message.FrontendRequest.DropTable;
import terrane.wire.message.FrontendRequest.RenameTable;
import terrane.wire.message.FrontendRequest.TableDescription;
import terrane.wire.message.FrontendRequest.UndropTable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Changes tables at the metasrv and answers when this frontend's own cache has the change, so that
/// a client's next statement sees it.
public final class DdlClient {
    private static final System.Logger LOG = System.getLogger(DdlClient.class.getName());

    /// How long DROP TABLE waits until the regions know that a logical table is gone.
    private static final Duration NOTE_TIMEOUT = Duration.ofSeconds(5);

    /// How long a statement about an unknown table waits for a metasrv that could know it.
    private static final Duration LOOKUP_MAX = Duration.ofSeconds(3);

    /// Of one change, which must fit into an entry of the Raft log.
    private static final int REPLACEMENTS_MAX = 2_000;

    /// An entry of the Raft log has 512 KiB.
    private static final int REPLACEMENT_BYTES_MAX = 500 << 10;

    /// Of the tables of one message: as many as two datanodes claim at once.
    private static final int TABLES_MAX = 512;

    /// Their columns take less than a megabyte with usual names.
    private static final int COLUMNS_MAX = 10_000;

    private static final String HISTOGRAMS = "a column of native histograms";

    private final MetasrvClient metasrv;
    private final CatalogCache cache;
    private final Clock clock;
    private final Randomness randomness;
    private final Duration atMost;
    private final ThinningDdl thinning;

    /// @param atMost for one change, the wait for all its regions included
    public DdlClient(
            MetasrvClient metasrv,
            CatalogCache cache,
            Clock clock,
            Randomness randomness,
            Duration atMost) {
        this.randomness = randomness;
        this.metasrv = metasrv;
        this.cache = cache;
        this.clock = clock;
        this.atMost = atMost;
        this.thinning = new ThinningDdl(metasrv, cache, atMost);
    }

    public void create(CreateTable request) throws InterruptedException {
        if (request.ifNotExists() && logical(request.name()).isPresent()) {
            return;
        }
        thinning.checkCreate(request);
        if (request.partitions().isByBatch()) {
            level().require(FormatLevel.BATCHES, "PARTITION BY BATCH");
        }
        if (request.partitions().needsRepartitionLevel()) {
            level().require(FormatLevel.REPARTITION, "PARTITION BY HASH");
        }
        var physical = request.options().get(MetricTables.LOGICAL);
        if (physical == null) {
            boolean isPhysical = request.options().containsKey(MetricTables.PHYSICAL);
            if (isPhysical && MetricDdl.hasHistograms(request.schema())) {
                level().require(FormatLevel.METRICS, HISTOGRAMS);
            }
            createStored(isPhysical ? MetricDdl.physical(request) : request);
            return;
        }
        var storage = existing(TableName.of(request.name().schema(), physical));
        var table = MetricDdl.logical(request, storage, randomness);
        if (MetricDdl.hasHistograms(request.schema())) {
            provideHistograms(storage);
        }
        changeAll(() ->
                request.ifNotExists() && cache.table(table.name()).isPresent()
                        ? List.of()
                        : List.of(creation(table)));
    }

    /// Creates many tables with few requests. It leaves out those that need more checks or are
    /// refused, and all if the cluster's level is too low: call [#create] for each that is missing
    /// then.
    public void createPlain(List<CreateTable> requests) throws InterruptedException {
        if (!level().has(FormatLevel.BUNDLES)) {
            return;
        }
        var group = new ArrayList<CreateTable>();
        int columns = 0;
        for (var request : requests) {
            if (isPlain(request)) {
                group.add(completed(request));
                columns += request.schema().columns().size();
            }
            if (group.size() == TABLES_MAX || columns >= COLUMNS_MAX) {
                createGroup(group);
                group.clear();
                columns = 0;
            }
        }
        createGroup(group);
    }

    private static boolean isPlain(CreateTable request) {
        return !request.options().containsKey(MetricTables.LOGICAL)
                && !request.options().containsKey(MetricTables.PHYSICAL)
                && !ThinningOptions.areIn(request.options());
    }

    private void createGroup(List<CreateTable> group) throws InterruptedException {
        if (!group.isEmpty()) {
            metasrv.call(new FrontendRequest.CreateTables(List.copyOf(group)), atMost);
            cache.refresh(atMost);
        }
    }

    public ClusterLevel level() {
        return metasrv.level();
    }

    /// Gives a physical table the column for native histograms, unless it has it.
    public void provideHistograms(Table physical) throws InterruptedException {
        if (!MetricTables.hasHistograms(physical)) {
            level().require(FormatLevel.METRICS, HISTOGRAMS);
            var add =
                    new TableAlteration.AddColumn(
                            MetricTables.HISTOGRAM_FIELD, Optional.empty(), true);
            alterStored(physical, new AlterTable(physical.name(), List.of(add)));
        }
    }

    private CatalogObject.Replacement creation(CatalogObject.LogicalTable table) {
        if (cache.table(table.name()).isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.TABLE_EXISTS, "the table exists: %s", table.name());
        }
        return CatalogObject.Replacement.create(table);
    }

    /// As far as this frontend knows.
    public Optional<CatalogObject.LogicalTable> logical(TableName name) {
        return cache.object(ObjectKey.table(name)).map(CatalogObject.LogicalTable.class::cast);
    }

    private void changeLogical(TableName name, UnaryOperator<CatalogObject.LogicalTable> change)
            throws InterruptedException {
        changeAll(() -> {
            var known = logical(name).orElseThrow(ObjectKey.table(name)::notFound);
            var next = change.apply(known);
            return next.name().equals(name)
                    ? List.of(CatalogObject.Replacement.of(known, next))
                    : List.of(CatalogObject.Replacement.drop(known), creation(next));
        });
    }

    /// Creates logical tables, and adds labels to those that exist. Leaves out names that other
    /// tables or views have.
    public void provideLogical(Table physical, Map<TableName, ? extends Collection<String>> labels)
            throws InterruptedException {
        changeAll(() -> {
            var changes = new ArrayList<CatalogObject.Replacement>();
            labels.forEach(
                    (name, wanted) -> provision(physical, name, wanted).ifPresent(changes::add));
            return changes;
        });
    }

    private Optional<CatalogObject.Replacement> provision(
            Table physical, TableName name, Collection<String> labels) {
        if (cache.table(name).isEmpty() && cache.view(name).isEmpty()) {
            var empty =
                    new CatalogObject.LogicalTable(
                            name,
                            physical.id(),
                            MetricTables.newDataId(name.table(), randomness),
                            List.of());
            return Optional.of(CatalogObject.Replacement.create(empty.with(labels)));
        }
        return logical(name)
                .filter(known -> !known.labels().containsAll(labels))
                .map(known -> CatalogObject.Replacement.of(known, known.with(labels)));
    }

    /// Adds the time of now, and the options and partitions that a table takes from its database.
    private CreateTable completed(CreateTable request) throws InterruptedException {
        var options = new TreeMap<>(request.options());
        options.remove(AppendSwitch.PREPARING); // of the table behind LIKE
        options.keySet().removeIf(DroppedMetric::isOption);
        var rule = request.partitions();
        if (cache.object(ObjectKey.database(request.name().schema())).orElse(null)
                instanceof CatalogObject.Database database) {
            database.options().entrySet().stream()
                    .filter(option -> KeptOption.isInherited(option.getKey()))
                    .forEach(option -> options.putIfAbsent(option.getKey(), option.getValue()));
            if (rule.equals(PartitionRule.SINGLE) && level().has(FormatLevel.REPARTITION)) {
                rule =
                        PartitionOptions.defaultRule(
                                database.options(),
                                request.schema(),
                                options.containsKey(MetricTables.PHYSICAL),
                                level().has(FormatLevel.BATCHES));
            }
        }
        var schema = request.schema();
        String now = Long.toString(clock.now().getEpochSecond());
        var columns =
                schema.columns().stream()
                        .map(column ->
                                column.semantic() == Column.Semantic.TIMESTAMP
                                        ? column.withAttribute(Column.TABLE_CREATED, now)
                                        : column)
                        .toList();
        return new CreateTable(
                request.name(),
                new TableSchema(
                        schema.version(),
                        columns,
                        schema.mergeMode(),
                        schema.nextColumnId(),
                        schema.options()),
                rule,
                options,
                request.ifNotExists());
    }

    private void createStored(CreateTable wanted) throws InterruptedException {
        var request = completed(wanted);
        long deadline = clock.nanosAfter(atMost);
        // If the outcome of an earlier attempt is unknown, an existing table is taken for the one
        // that it created.
        var again =
                new CreateTable(
                        request.name(),
                        request.schema(),
                        request.partitions(),
                        request.options(),
                        true);
        awaitCreated(metasrv.call(request, again, atMost), deadline);
    }

    public void clone(CloneTable request) throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        var again =
                new CloneTable(
                        request.id(), request.name(), request.source(), request.snapshot(), true);
        awaitCreated(metasrv.call(request, again, atMost), deadline);
    }

    private void awaitCreated(TableDescription made, long deadline) throws InterruptedException {
        int id = made.table().id().value();
        // A table of the same name with a greater id was made after ours was dropped.
        cache.await(
                tables ->
                        tables.table(made.table().name())
                                .filter(t -> Integer.compareUnsigned(t.id().value(), id) >= 0)
                                .isPresent(),
                clock.until(deadline));
    }

    public void drop(DropTable request) throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        // Looks the table's id up first: another client may create a table of the same name while
        // this one is dropped.
        cache.refresh(atMost);
        var before = cache.table(request.name());
        if (before.filter(Table::isLogical).isPresent()) {
            dropLogical(request.name());
            return;
        }
        metasrv.call(
                request,
                new DropTable(request.name(), true, request.isFinal()),
                clock.until(deadline));
        if (before.isPresent()) {
            var id = before.get().id();
            // A table that is kept for a while still has its id, but another name.
            cache.await(
                    tables ->
                            tables.table(request.name())
                                    .filter(table -> table.id().equals(id))
                                    .isEmpty(),
                    clock.until(deadline));
        }
    }

    private void dropLogical(TableName name) throws InterruptedException {
        // Another client may replace the table meanwhile, so only the last attempt says which it
        // was.
        var dropped = new AtomicReference<Optional<CatalogObject>>(Optional.empty());
        change(
                ObjectKey.table(name),
                known -> {
                    dropped.set(known);
                    return Optional.empty();
                });
        if (Objects.requireNonNull(dropped.get()).orElse(null)
                instanceof CatalogObject.LogicalTable table) {
            noteDropped(table);
        }
    }

    /// Tells compactions that they may remove the rows. Without it these stay until they expire.
    private void noteDropped(CatalogObject.LogicalTable table) throws InterruptedException {
        try {
            var physical = cache.table(table.physical());
            if (physical.isPresent() && level().has(FormatLevel.SERIES)) {
                var note =
                        new DroppedMetric(
                                table.dataId(), table.physical(), clock.now().toEpochMilli());
                var request =
                        new AlterTable(physical.get().name(), note.addTo(physical.get().schema()));
                var _ = metasrv.call(request, request.repeat(), NOTE_TIMEOUT);
                cache.refresh(NOTE_TIMEOUT);
            }
        } catch (TerraneException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the rows of a dropped table may stay until they expire: table={0} cause={1}",
                    table.name(),
                    e.text());
        }
    }

    public void undrop(TableName name, TableName to) throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        metasrv.call(new UndropTable(name, to, false), new UndropTable(name, to, true), atMost);
        // `UNDROP TABLE dropped.cpu_1087` gives the table its former name.
        cache.await(
                tables -> tables.table(to).isPresent() != to.isDropped(), clock.until(deadline));
    }

    public void rename(TableName name, TableName to) throws InterruptedException {
        if (existing(name).isLogical()) {
            thinning.checkRename(name, to);
            changeLogical(
                    name,
                    known ->
                            new CatalogObject.LogicalTable(
                                    to, known.physical(), known.dataId(), known.labels()));
            return;
        }
        long deadline = clock.nanosAfter(atMost);
        var again = new RenameTable(name, to, true);
        metasrv.call(new RenameTable(name, to, false), again, atMost);
        cache.await(tables -> tables.table(to).isPresent(), clock.until(deadline));
    }

    public void alter(AlterTable request) throws InterruptedException {
        var table = existing(request.name());
        if (table.isLogical()) {
            var labels = MetricDdl.addedLabels(table, request.alterations());
            if (MetricDdl.addsHistograms(request.alterations())) {
                provideHistograms(table.storage().orElseThrow().physical());
            }
            changeLogical(table.name(), known -> known.with(labels));
            return;
        }
        request.alterations().forEach(alteration -> MetricDdl.check(table, alteration));
        checkFlows(table, request.alterations());
        thinning.checkAlter(table, request.alterations());
        alterStored(table, request);
    }

    private void alterStored(Table table, AlterTable request) throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        TableDescription made;
        if (AppendModeDdl.isWanted(table, request.alterations())) {
            made = new AppendModeDdl(metasrv, randomness, atMost).alter(request);
            deadline = clock.nanosAfter(atMost); // merging has its own time
        } else {
            made = metasrv.call(request, request.repeat(), atMost);
        }
        int version = made.table().schema().version();
        cache.await(
                tables -> schemaVersion(tables.table(request.name()), made.table().id(), version),
                clock.until(deadline));
    }

    /// A flow reads stored rows, and replaces those of its sink.
    private void checkFlows(Table table, List<TableAlteration> alterations) {
        boolean isAppend = AppendModeDdl.isWanted(table, alterations);
        boolean isInstant =
                alterations.contains(
                        new TableAlteration.SetOption(
                                TableSchema.TTL, Optional.of(TableSchema.INSTANT)));
        if (!isAppend && !isInstant) {
            return;
        }
        for (var flow : cache.objects(CatalogObject.Flow.class).toList()) {
            if (flow.options().sink().equals(table.name())
                    || (isInstant && flow.sources().contains(table.name()))) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "a flow cannot work with %s on this table; drop it first: flow=%s",
                        isInstant ? "ttl = 'instant'" : "append_mode",
                        flow.name());
            }
        }
    }

    private static boolean schemaVersion(Optional<Table> known, TableId id, int version) {
        return known.isEmpty()
                || !known.get().id().equals(id)
                || known.get().schema().version() >= version;
    }

    /// Looks a table up, asking the metasrv before it says that there is none.
    ///
    /// @throws terrane.core.TerraneException.Rejected if there is none
    public Table existing(TableName name) throws InterruptedException {
        var known = cache.table(name);
        if (known.isEmpty()) {
            cache.refresh(LOOKUP_MAX);
            known = cache.table(name);
        }
        return known.orElseThrow(() ->
                TerraneException.rejected(
                        ErrorCode.TABLE_NOT_FOUND, "table '%s' does not exist", name.table()));
    }

    /// Creates, replaces or drops an object.
    ///
    /// @return false if it was not as expected; the cache then has it as it is
    public boolean replace(CatalogObject.Replacement replacement) throws InterruptedException {
        return replace(List.of(replacement));
    }

    /// Makes all changes or none.
    public boolean replace(List<CatalogObject.Replacement> all) throws InterruptedException {
        boolean isDone = metasrv.call(new FrontendRequest.ReplaceObjects(all), atMost).isDone();
        cache.refresh(atMost);
        return isDone;
    }

    /// @param change computes what is wanted from what there is; is called again if another client
    ///   was faster
    public void change(ObjectKey key, UnaryOperator<Optional<CatalogObject>> change)
            throws InterruptedException {
        changeAll(() -> {
            var known = cache.object(key);
            return List.of(new CatalogObject.Replacement(key, known, change.apply(known)));
        });
    }

    /// Changes several objects, atomically if they are not thousands.
    ///
    /// @param changes computes from the cache what is still to do; may be called several times
    public void changeAll(Supplier<List<CatalogObject.Replacement>> changes)
            throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        cache.refresh(atMost);
        while (!clock.passed(deadline)) {
            var open = changes.get();
            var next = firstChange(open);
            if (open.isEmpty() || (replace(next) && next.size() == open.size())) {
                return;
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.OVERLOADED, "other clients change the same all the time; try again");
    }

    /// As many of the first replacements as fit into one change; at least one.
    public static List<CatalogObject.Replacement> firstChange(List<CatalogObject.Replacement> all) {
        var out = new ByteWriter();
        int count = 0;
        for (; count < Math.min(all.size(), REPLACEMENTS_MAX); count++) {
            CatalogObjectCodec.replacement(out, all.get(count));
            if (count > 0 && out.size() > REPLACEMENT_BYTES_MAX) {
                break;
            }
        }
        return all.subList(0, count);
    }

    /// Looks an object up, asking the metasrv before it says that there is none.
    public Optional<CatalogObject> find(ObjectKey key) throws InterruptedException {
        if (cache.object(key).isEmpty()) {
            cache.refresh(LOOKUP_MAX);
        }
        return cache.object(key);
    }

    /// @param name as a client sends it; GreptimeDB's clients may put `greptime-` before it
    /// @return the schema
    /// @throws TerraneException.Rejected if there is no such database
    public String database(String name) throws InterruptedException {
        var schema =
                name.startsWith(TableName.CATALOG + "-")
                        ? name.substring(TableName.CATALOG.length() + 1)
                        : name;
        if (InformationSchemaTable.isSystem(schema)) {
            return schema.toLowerCase(Locale.ROOT);
        }
        var key = ObjectKey.database(schema);
        if (!schema.equals(TableName.SCHEMA) && !key.name().isDropped() && find(key).isEmpty()) {
            throw key.notFound();
        }
        return schema;
    }
}
