package terrane.frontend.protocol.prometheus;

import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.Quoting;
import terrane.core.access.Access;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.scan.LabelTerms;
import terrane.core.scan.Predicate.HasTerm;
import terrane.core.scan.TimeRange;
import terrane.core.table.ExemplarTable;
import terrane.core.table.MetricTables;
import terrane.core.table.TableName;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.read.MetricCatalog;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.QueryMemory;
import terrane.query.result.ArrowCells;
import terrane.query.result.RowSink;
import terrane.query.sql.parse.Statement;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reads the exemplars of some selectors from the [ExemplarTable]. The client needs no privilege
/// for that table: it gets the rows of the metrics that it may read. For one query.
final class ExemplarSearch {
    /// Of one statement. If more metrics are wanted, it reads those of all.
    private static final int NAMED_METRICS_MAX = 1_000;

    /// Half of what a SELECT may have. With more labels to list, it reads those of all series.
    private static final int LISTED_CHARS_MAX = 128 << 10;

    /// About what an exemplar takes without its labels.
    private static final int EXEMPLAR_BYTES = 48;

    private static final String TAGS = MetricTables.DATA_ID + ", " + MetricTables.LABELS;

    private final QueryService queries;
    private final CatalogCache cache;
    private final Session session;
    private final QueryMemory memory;
    private final SortedMap<Labels, List<Found>> found = new TreeMap<>();

    record Found(long nanos, double value, Labels labels) {
        long millis() {
            return Math.floorDiv(nanos, ExemplarTable.NANOS_PER_MILLI);
        }
    }

    ExemplarSearch(QueryService queries, CatalogCache cache, Session session, QueryMemory memory) {
        this.queries = queries;
        this.cache = cache;
        this.session = session;
        this.memory = memory;
    }

    /// By series, in order of time.
    SortedMap<Labels, List<Found>> found() {
        return found;
    }

    /// @param metrics of one database: those of the selector that the client may read
    void add(List<LogicalTable> metrics, List<LabelMatcher> selector, TimeRange millis)
            throws InterruptedException {
        if (metrics.isEmpty()) {
            return;
        }
        var database = metrics.getFirst().name().schema();
        var table = cache.table(TableName.of(database, ExemplarTable.NAME));
        if (table.filter(ExemplarTable::isOne).isEmpty()) {
            return;
        }
        var names = new TreeMap<String, String>();
        metrics.forEach(metric -> names.put(metric.dataId(), metric.name().table()));
        var matchers = MetricCatalog.onLabels(selector);
        var rows = new MatchingRows(names, LabelMatcher.compile(matchers));
        var client = session.client();
        var unrestricted =
                new Session.Client(client.login(), client.connection(), () -> Access.OPEN);
        var reading = new Session(unrestricted, database, session.timeout());
        reading.setReadPreference(session.readPreference());
        var source = source(names, matchers, millis);
        if (!matchers.stream().allMatch(ExemplarSearch::isInSource)) {
            var listed = new MatchingTags(rows);
            queries.read(
                    new Statement.Select("SELECT DISTINCT " + TAGS + source, database),
                    reading,
                    listed);
            if (listed.texts.isEmpty()) {
                return;
            }
            source += listed.condition();
        }
        var sql =
                "SELECT %s, %s, %s, %s%s"
                        .formatted(
                                TAGS,
                                ExemplarTable.TIME,
                                ExemplarTable.VALUE,
                                ExemplarTable.OWN_LABELS,
                                source);
        queries.read(new Statement.Select(sql, database), reading, rows);
        rows.bySeries.forEach((series, exemplars) -> {
            exemplars.sort(Comparator.comparingLong(Found::nanos));
            found.put(series, exemplars);
        });
    }

    private static boolean isInSource(LabelMatcher matcher) {
        return matcher.name().equals(Labels.NAME) || term(matcher).isPresent();
    }

    /// What the labels of all matching series contain.
    private static Optional<String> term(LabelMatcher matcher) {
        return matcher.isEquality()
                        && !matcher.name().equals(Labels.NAME)
                        && LabelTerms.predicate(matcher.name(), List.of(matcher.value()))
                                        .orElse(null)
                                instanceof HasTerm(int _, var terms)
                ? Optional.of(terms.getFirst())
                : Optional.empty();
    }

    /// FROM and WHERE. The datanode reads no rows of the series that lack a wanted label.
    private static String source(
            Map<String, String> names, List<LabelMatcher> matchers, TimeRange millis) {
        var conditions = new ArrayList<String>();
        conditions.add(ExemplarTable.TIME + " >= " + time(millis.from()));
        conditions.add(ExemplarTable.TIME + " < " + time(millis.to() + 1));
        if (names.size() <= NAMED_METRICS_MAX) {
            conditions.add(
                    names.keySet().stream()
                            .map(Quoting::text)
                            .collect(
                                    Collectors.joining(", ", MetricTables.DATA_ID + " IN (", ")")));
        }
        for (var matcher : matchers) {
            term(matcher)
                    .ifPresent(term ->
                            conditions.add(
                                    "matches_term(%s, %s)"
                                            .formatted(MetricTables.LABELS, Quoting.text(term))));
        }
        return " FROM %s WHERE %s".formatted(ExemplarTable.NAME, String.join(" AND ", conditions));
    }

    private static String time(long millis) {
        long limit = ExemplarTable.MILLIS_MAX;
        return Quoting.text(Instant.ofEpochMilli(Math.clamp(millis, -limit, limit)).toString());
    }

    /// Empty for other text than an object of strings, which an INSERT may have stored.
    private static Optional<Labels> labels(String json) {
        try {
            var labels = new HashMap<String, String>();
            var tree = JsonMapper.shared().readTree(json);
            tree.forEachEntry((name, value) -> labels.put(name, value.asString()));
            return tree.isObject() ? Optional.of(Labels.of(labels)) : Optional.empty();
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    /// Sends nothing, so its statement can begin again.
    private abstract static class Collector implements RowSink {
        @Override
        public void flush() {}

        @Override
        public void end() {}

        @Override
        public boolean hasSent() {
            return false;
        }
    }

    /// Keeps the stored labels of the series that one selector matches.
    private static final class MatchingTags extends Collector {
        private final MatchingRows selector;
        private final Set<String> texts = new TreeSet<>();
        private long chars;
        private boolean hasOthers;

        MatchingTags(MatchingRows selector) {
            this.selector = selector;
        }

        @Override
        public void begin(Schema columns) {}

        @Override
        public void add(VectorSchemaRoot rows) {
            for (int row = 0; row < rows.getRowCount() && chars <= LISTED_CHARS_MAX; row++) {
                var json = MatchingRows.text(rows, 1, row);
                if (selector.series(MatchingRows.text(rows, 0, row), json).isEmpty()) {
                    hasOthers = true;
                } else if (texts.add(json)) {
                    chars += Quoting.text(json).length() + 2;
                }
            }
        }

        /// What to append to a WHERE; empty if that would not pay.
        String condition() {
            return !hasOthers || chars > LISTED_CHARS_MAX
                    ? ""
                    : texts.stream()
                            .map(Quoting::text)
                            .collect(
                                    Collectors.joining(
                                            ", ", " AND " + MetricTables.LABELS + " IN (", ")"));
        }
    }

    /// Keeps the rows of the series that one selector matches.
    private final class MatchingRows extends Collector {
        private final Map<String, String> names;
        private final Predicate<Labels> isWanted;
        private final Map<Labels, List<Found>> bySeries = new HashMap<>();

        // Rows come series by series, so the last one's labels need not be parsed again.
        private List<String> lastTags = List.of();
        private Optional<Labels> lastSeries = Optional.empty();

        /// @param names of the metrics, by their data ids
        MatchingRows(Map<String, String> names, Predicate<Labels> isWanted) {
            this.names = names;
            this.isWanted = isWanted;
        }

        @Override
        public void begin(Schema columns) {
            bySeries.clear();
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            var times = (TimeStampVector) rows.getVector(2);
            var values = (Float8Vector) rows.getVector(3);
            for (int row = 0; row < rows.getRowCount(); row++) {
                var series = series(text(rows, 0, row), text(rows, 1, row));
                if (series.isPresent() && !values.isNull(row)) {
                    var labels = labels(text(rows, 4, row)).orElse(Labels.EMPTY);
                    memory.add(EXEMPLAR_BYTES + labels.sizeBytes());
                    bySeries.computeIfAbsent(series.get(), this::newSeries)
                            .add(new Found(times.get(row), values.get(row), labels));
                }
            }
        }

        private List<Found> newSeries(Labels series) {
            memory.add(series.sizeBytes());
            return new ArrayList<>();
        }

        private static String text(VectorSchemaRoot rows, int column, int row) {
            return ArrowCells.cell(rows.getVector(column), row) instanceof String text ? text : "";
        }

        /// Empty if it is not wanted, or an earlier selector has matched it.
        private Optional<Labels> series(String dataId, String json) {
            var tags = List.of(dataId, json);
            if (!tags.equals(lastTags)) {
                lastTags = tags;
                lastSeries =
                        Optional.ofNullable(names.get(dataId))
                                .flatMap(name ->
                                        labels(json).map(own -> own.with(Labels.NAME, name)))
                                .filter(labels ->
                                        isWanted.test(labels) && !found.containsKey(labels));
            }
            return lastSeries;
        }
    }
}
