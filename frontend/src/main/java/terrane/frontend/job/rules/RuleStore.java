package terrane.frontend.job.rules;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.ColumnType;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogWriter;
import terrane.query.value.SqlValue;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the groups of the rule files in the catalog, and keeps their states in a table of their
/// database: one row for each group, which every evaluation overwrites. Thread-safe.
public final class RuleStore {
    private static final String TABLE = "__rule_state";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Map<String, String> OPTIONS =
            Map.of("merge_mode", "last_row", TableSchema.TTL, TableSchema.FOREVER);

    /// A group with the file that has it.
    public record StoredGroup(CatalogObject.Document file, RuleGroup group) {
        /// Names its lease and its row.
        public TableName name() {
            return TableName.of(
                    file.key().name().schema(), file.key().shortName() + "/" + group.name());
        }
    }

    private final LogWriter writer;
    private final QueryService queries;
    private final CatalogCache cache;
    private final DdlClient ddl;
    private Map<CatalogObject.Document, List<StoredGroup>> parsed = Map.of(); // guarded by this

    public RuleStore(CatalogCache cache, DdlClient ddl, QueryService queries, LogWriter writer) {
        this.writer = writer;
        this.queries = queries;
        this.cache = cache;
        this.ddl = ddl;
    }

    /// @throws terrane.core.TerraneException.Rejected if there is no such file
    public CatalogObject.Document file(ObjectKey key) throws InterruptedException {
        return (CatalogObject.Document) ddl.find(key).orElseThrow(key::notFound);
    }

    /// Of all databases, in the order of their files.
    public synchronized List<StoredGroup> groups() {
        var next = new LinkedHashMap<CatalogObject.Document, List<StoredGroup>>();
        for (var object : cache.objects(ObjectKey.Kind.RULES)) {
            var file = (CatalogObject.Document) object;
            var known = parsed.get(file);
            next.put(
                    file,
                    known != null
                            ? known
                            : RuleGroup.parse(file.text()).stream()
                                    .map(group -> new StoredGroup(file, group))
                                    .toList());
        }
        parsed = next;
        return next.values().stream().flatMap(List::stream).toList();
    }

    /// @param owner see [Session.Client#ofTask]
    Session session(String database, Optional<String> owner) {
        return new Session(Session.Client.ofTask("rules", owner, cache::access), database, TIMEOUT);
    }

    void save(TableName group, GroupState state) throws InterruptedException {
        var row =
                new LogRow(TABLE)
                        .add(LogRow.time("ts", ColumnType.TIMESTAMP_MILLISECOND), Instant.EPOCH)
                        .add(LogRow.tag("rule_group"), group.table())
                        .add("state", GroupStateCodec.encode(state));
        var _ =
                writer.write(
                        List.of(row),
                        _ -> OPTIONS,
                        true,
                        session(group.schema(), Optional.empty()));
    }

    /// @param group empty for all of the database
    /// @return by the groups' names
    public Map<TableName, GroupState> load(String database, Optional<String> group)
            throws InterruptedException {
        var states = new HashMap<TableName, GroupState>();
        if (cache.table(TableName.of(database, TABLE)).isEmpty()) {
            return states;
        }
        var sql =
                "SELECT rule_group, state FROM "
                        + TABLE
                        + (group.isPresent() ? " WHERE rule_group = ?" : "");
        var parameters = group.<SqlValue>map(SqlValue.Text::new).stream().toList();
        for (var row :
                queries.select(sql, parameters, session(database, Optional.empty())).rows()) {
            states.put(
                    TableName.of(database, String.valueOf(row.get(0))),
                    GroupStateCodec.decode(String.valueOf(row.get(1))));
        }
        return states;
    }
}
