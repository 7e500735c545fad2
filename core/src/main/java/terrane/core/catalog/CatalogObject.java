package terrane.core.catalog;

import terrane.core.Invariant;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// What the catalog keeps under a name, and has no regions.
public sealed interface CatalogObject {
    /// The database that exists from the start.
    Database PUBLIC = new Database(TableName.SCHEMA, Collections.emptySortedMap());

    ObjectKey key();

    /// @param options of its tables, where they have none of their own
    record Database(String name, SortedMap<String, String> options) implements CatalogObject {
        @Override
        public ObjectKey key() {
            return ObjectKey.database(name);
        }

        /// The schema of a new table, with what it inherits.
        TableSchema inherit(TableSchema schema) {
            var all = new TreeMap<>(schema.options());
            all.compute(TableSchema.DATABASE_TTL, (_, _) -> options.get(TableSchema.TTL));
            var mode = schema.mergeMode();
            if (!all.containsKey("append_mode") && !all.containsKey("merge_mode")) {
                if ("true".equalsIgnoreCase(options.get("append_mode"))) {
                    all.put("append_mode", "true");
                    mode = MergeMode.APPEND;
                } else if ("last_non_null".equals(options.get("merge_mode"))) {
                    all.put("merge_mode", "last_non_null");
                    mode = MergeMode.LAST_NON_NULL;
                }
            }
            return new TableSchema(
                    schema.version(), schema.columns(), mode, schema.nextColumnId(), all);
        }
    }

    /// The query of a view or flow.
    ///
    /// @param schema of tables without a schema in their name
    /// @param stored the whole CREATE, perhaps behind comments that say how it was created. What a
    ///   client has written begins with the word CREATE, so it cannot pass for these comments
    record Query(String sql, String schema, String stored) {
        private static final String ZONE_BEGIN = "/* time_zone=";
        private static final String ZONE_END = " */ ";
        private static final String OWNER = "/* owns_sink */ ";

        /// The whole CREATE, as it was written.
        public String statement() {
            return behindZone().substring(isSinkOwner() ? OWNER.length() : 0);
        }

        private String behindZone() {
            return stored.startsWith(ZONE_BEGIN)
                    ? stored.substring(stored.indexOf(ZONE_END) + ZONE_END.length())
                    : stored;
        }

        /// The zone of the session that has created the object; empty if a release has created it
        /// that kept none.
        public Optional<ZoneId> zone() {
            return stored.startsWith(ZONE_BEGIN)
                    ? Optional.of(
                            ZoneId.of(
                                    stored.substring(
                                            ZONE_BEGIN.length(), stored.indexOf(ZONE_END))))
                    : Optional.empty();
        }

        /// The same query, created in a zone.
        public Query in(ZoneId zone) {
            return new Query(sql, schema, ZONE_BEGIN + zone.getId() + ZONE_END + behindZone());
        }

        /// Whether a flow may delete any row of its sink that the query does not return.
        public boolean isSinkOwner() {
            return behindZone().startsWith(OWNER);
        }

        public Query asSinkOwner() {
            var owner = new Query(sql, schema, OWNER + statement());
            return zone().map(owner::in).orElse(owner);
        }

        /// The same query under another CREATE.
        public Query withStatement(String statement) {
            var notes = stored.substring(0, stored.length() - statement().length());
            return new Query(sql, schema, notes + statement);
        }
    }

    /// @param columns as they were when the view was created
    record View(TableName name, Query query, List<Column> columns) implements CatalogObject {
        @Override
        public ObjectKey key() {
            return ObjectKey.view(name);
        }
    }

    /// A query whose result frontends keep up to date in a table.
    ///
    /// @param owner with whose privileges it runs; empty if there were no users at its creation
    /// @param updated when it was created or last replaced
    record Flow(
            TableName name,
            Query query,
            FlowOptions options,
            List<TableName> sources,
            Optional<String> owner,
            Instant created,
            Instant updated,
            FlowProgress progress)
            implements CatalogObject {
        @Override
        public ObjectKey key() {
            return ObjectKey.flow(name);
        }

        public Flow with(FlowProgress next) {
            return new Flow(name, query, options, sources, owner, created, updated, next);
        }

        /// @param statement the CREATE with the new comment
        public Flow commented(String comment, String statement) {
            var next =
                    new FlowOptions(
                            options.sink(), options.interval(), options.expireAfter(), comment);
            return new Flow(
                    name,
                    query.withStatement(statement),
                    next,
                    sources,
                    owner,
                    created,
                    updated,
                    progress);
        }
    }

    /// @param interval between two runs
    /// @param expireAfter changes of older rows are ignored
    record FlowOptions(
            TableName sink, Duration interval, Optional<Duration> expireAfter, String comment) {}

    /// @param lease present while a frontend runs the flow; each renewal draws a new one
    /// @param offsets the sink has the results of all records below them
    /// @param lastRun when the last successful run began
    /// @param rowCount that this run wrote
    /// @param error of a later run; empty if none has failed
    record FlowProgress(
            Optional<UUID> lease,
            List<SourceOffset> offsets,
            Optional<Instant> lastRun,
            long rowCount,
            String error) {
        public static final FlowProgress NONE =
                new FlowProgress(Optional.empty(), List.of(), Optional.empty(), 0, "");

        public FlowProgress leased(Optional<UUID> next) {
            return new FlowProgress(next, offsets, lastRun, rowCount, error);
        }

        public FlowProgress failed(String reason) {
            return new FlowProgress(Optional.empty(), offsets, lastRun, rowCount, reason);
        }
    }

    record SourceOffset(RegionId region, WalOffset offset) {}

    /// A table whose rows lie in a physical table; see [terrane.core.table.MetricTables].
    ///
    /// @param labels sorted
    record LogicalTable(TableName name, TableId physical, String dataId, List<String> labels)
            implements CatalogObject {
        @Override
        public ObjectKey key() {
            return ObjectKey.table(name);
        }

        /// The same table with more labels.
        public LogicalTable with(Collection<String> more) {
            var all = new TreeSet<>(labels);
            all.addAll(more);
            return new LogicalTable(name, physical, dataId, List.copyOf(all));
        }
    }

    /// A file that a client has uploaded: a pipeline, or rules. Only frontends read it.
    ///
    /// @param owner with whose privileges rules run; empty if there were no users at the upload
    record Document(ObjectKey key, String text, Optional<String> owner, Instant updated)
            implements CatalogObject {
        public Document {
            Invariant.check(
                    key.kind() == ObjectKey.Kind.PIPELINE || key.kind() == ObjectKey.Kind.RULES,
                    "%s is no document",
                    key);
        }
    }

    /// The right of one frontend to evaluate a group of rules. Another frontend may take it when it
    /// has not changed for a while.
    ///
    /// @param holder one run of a frontend
    record GroupLease(TableName name, UUID holder, long renewals) implements CatalogObject {
        @Override
        public ObjectKey key() {
            return new ObjectKey(ObjectKey.Kind.LEASE, name);
        }
    }

    /// Creates, replaces or drops an object, unless another client has changed it.
    record Replacement(
            ObjectKey key, Optional<CatalogObject> expected, Optional<CatalogObject> wanted) {
        public static Replacement create(CatalogObject object) {
            return new Replacement(object.key(), Optional.empty(), Optional.of(object));
        }

        public static Replacement drop(CatalogObject object) {
            return new Replacement(object.key(), Optional.of(object), Optional.empty());
        }

        public static Replacement of(CatalogObject known, CatalogObject next) {
            return new Replacement(known.key(), Optional.of(known), Optional.of(next));
        }
    }

    /// @param isComplete whether there are no other objects
    record Delta(boolean isComplete, List<CatalogObject> changed) {
        public static final Delta NONE = new Delta(false, List.of());
    }
}
