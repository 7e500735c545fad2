package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.rows.RegionBatch;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.DecodedMemory;
import terrane.frontend.session.Session;
import terrane.frontend.write.refused.RefusedRows;
import terrane.wire.message.FrontendRequest;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Writes the rows of every protocol, statement and job: checks the client's privilege, creates
/// missing tables and columns, and has the rows split and sent. A client that may write to a table
/// may have it created or extended. Thread-safe.
///
/// Each method that takes a client throws `Rejected` if it may not write to one of the tables,
/// before anything is changed. Writes fail as [Inserter#write] says.
public final class WriteService {
    private static final AccessScope EVERYTHING = new AccessScope.Everything();

    /// Encoded rows that their client may write. Only this service makes them.
    public static final class CheckedBatches {
        private final List<List<RegionBatch>> regions;

        private CheckedBatches(List<List<RegionBatch>> regions) {
            this.regions = regions;
        }

        public boolean isEmpty() {
            return regions.isEmpty();
        }
    }

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final Inserter inserter;
    private final IdempotencyKeyFactory keys;
    private final AutoSchema tables;
    private final MetricWriter metrics;
    private final RefusedRows refused;
    private final DecodedMemory decoded;

    public WriteService(
            CatalogCache cache,
            DdlClient ddl,
            Inserter inserter,
            IdempotencyKeyFactory keys,
            AuditLog audit,
            RefusedRows refused,
            Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.inserter = inserter;
        this.keys = keys;
        this.refused = refused;
        this.decoded = new DecodedMemory(clock);
        this.tables = new AutoSchema(cache, ddl);
        this.metrics = new MetricWriter(cache, ddl, inserter, keys, audit, refused, clock);
    }

    public DecodedMemory decoded() {
        return decoded;
    }

    /// Where protocols note the rows that they refuse.
    public RefusedRows refused() {
        return refused;
    }

    /// See [DdlClient#database].
    public String database(String name) throws InterruptedException {
        return ddl.database(name);
    }

    /// Begins the time of a request that may have to create tables before it writes.
    public WriteDeadline deadline() {
        return inserter.deadline();
    }

    public IdempotencyKeyFactory.RequestKeys freshKeys() {
        return keys.fresh();
    }

    /// @param clientKey empty for fresh keys
    /// @param statement the number of the statement in its request
    public IdempotencyKeyFactory.RequestKeys keys(Optional<String> clientKey, int statement) {
        return clientKey
                .map(key -> IdempotencyKeyFactory.ofClient(key, statement))
                .orElseGet(keys::fresh);
    }

    static void check(Session.Client client, TableName table) {
        client.check(Privilege.WRITE, new AccessScope.OneTable(table));
    }

    /// The schema that this frontend knows; empty if the table must be created.
    public Optional<TableSchema> schema(Session.Client client, TableName table) {
        check(client, table);
        return cache.table(table).map(Table::schema);
    }

    /// See [DdlClient#existing].
    public Table existing(Session.Client client, TableName table) throws InterruptedException {
        check(client, table);
        return ddl.existing(table);
    }

    /// See [AutoSchema#provide].
    public List<Table> provide(
            Session.Client client, List<FrontendRequest.CreateTable> wanted, WriteDeadline deadline)
            throws InterruptedException {
        wanted.forEach(table -> check(client, table.name()));
        return tables.provide(wanted, deadline);
    }

    /// The table as this frontend knows it; empty if it must be created.
    ///
    /// @throws terrane.core.TerraneException.Rejected if a view has the name
    public Optional<Table> table(Session.Client client, TableName name) {
        check(client, name);
        if (cache.view(name).isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a view has this name; choose another one: %s",
                    name);
        }
        return cache.table(name);
    }

    /// See [MetricWriter#provideDatabase].
    public void provideDatabase(Session.Client client, String name, Map<String, String> options)
            throws InterruptedException {
        metrics.provideDatabase(client, name, options);
    }

    /// See [AutoSchema#adaptEach].
    public Map<TableName, TerraneException.Rejected> adaptEach(
            Session.Client client, List<SchemalessRows> all, WriteDeadline deadline)
            throws InterruptedException {
        all.forEach(rows -> check(client, rows.table()));
        return tables.adaptEach(all, deadline);
    }

    /// Checks all rows, then creates the tables and columns that they need.
    public CheckedBatches prepare(
            Session.Client client,
            List<SchemalessRows> all,
            boolean isRepeatable,
            WriteDeadline deadline)
            throws InterruptedException {
        for (var rows : all) {
            check(client, rows.table());
            tables.check(rows);
        }
        return new CheckedBatches(inserter.split(tables.bind(all, deadline), isRepeatable));
    }

    /// Blocks until every row is in the log of its region.
    ///
    /// @return the number of rows
    public long write(
            Session.Client client, TableRows rows, IdempotencyKeyFactory.RequestKeys requestKeys)
            throws InterruptedException {
        check(client, rows.table().name());
        return inserter.write(List.of(rows), requestKeys).rows();
    }

    /// Writes under fresh keys, in the time that is left.
    ///
    /// @return the number of rows
    public long write(Session.Client client, List<TableRows> all, WriteDeadline deadline)
            throws InterruptedException {
        all.forEach(rows -> check(client, rows.table().name()));
        return inserter.writeBatches(inserter.split(all, false), keys.fresh(), deadline).rows();
    }

    /// Takes rows that a protocol has split and encoded itself.
    ///
    /// @param schema of all their tables
    /// @param regions for each region its batches in the order in which they must be written
    public CheckedBatches accept(
            Session.Client client, String schema, List<List<RegionBatch>> regions) {
        if (!client.allows(Privilege.WRITE, EVERYTHING)) {
            regions.forEach(
                    batches -> check(client, TableName.of(schema, batches.getFirst().table())));
        }
        return new CheckedBatches(regions);
    }

    /// Blocks until every row is in the log of its region, or the time is over.
    public WriteResult write(
            CheckedBatches batches,
            IdempotencyKeyFactory.RequestKeys requestKeys,
            WriteDeadline deadline)
            throws InterruptedException {
        return inserter.writeBatches(batches.regions, requestKeys, deadline);
    }

    /// For a writer that needs the outcome of each batch, and writes only to these tables.
    public Inserter inserter(Session.Client client, List<TableName> names) {
        names.forEach(name -> check(client, name));
        return inserter;
    }

    /// See [MetricWriter#write].
    public long write(MetricSamples samples, Session session, String physical)
            throws InterruptedException {
        return metrics.write(samples, session, physical);
    }

    /// @param decoded tells of refusals, histograms and exemplars
    public record WrittenSamples(long count, MetricSamples decoded) {}

    /// See [MetricWriter#write].
    public WrittenSamples write(MetricSamples.Request request, Session session, String physical)
            throws IOException, InterruptedException {
        return metrics.write(request, session, physical);
    }

    /// See [Inserter#truncate].
    public void truncate(
            Session.Client client, Table table, IdempotencyKeyFactory.RequestKeys requestKeys)
            throws InterruptedException {
        check(client, table.name());
        inserter.truncate(table, requestKeys);
    }
}
