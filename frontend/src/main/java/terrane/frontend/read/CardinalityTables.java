package terrane.frontend.read;

import terrane.core.scan.TimeRange;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.PromValues;
import terrane.query.promql.cardinality.Cardinality;
import terrane.query.sql.system.VirtualRow;
import terrane.query.sql.system.choice.TableChoice;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The rows of `metric_statistics` and `label_statistics` for one query: the last hour of the
/// metrics that the client may read, if it asks about them.
final class CardinalityTables {
    private final SelectRunner runner;
    private final SelectRunner.Sources sources;
    private final Session session;
    private final Clock clock;

    /// By the chosen names and by database. A query that reads all of both tables counts once.
    private final Map<TableChoice, Map<String, Cardinality>> countedOfNames = new HashMap<>();

    CardinalityTables(
            SelectRunner runner, SelectRunner.Sources sources, Session session, Clock clock) {
        this.runner = runner;
        this.sources = sources;
        this.session = session;
        this.clock = clock;
    }

    List<VirtualRow> metrics(TableChoice choice) throws InterruptedException {
        var rows = new ArrayList<VirtualRow>();
        count(choice)
                .forEach((database, found) ->
                        found.metrics()
                                .forEach(each ->
                                        rows.add(
                                                new VirtualRow.OfCounts(
                                                        List.of(
                                                                database,
                                                                each.name(),
                                                                each.series(),
                                                                each.newSeries(),
                                                                each.endedSeries())))));
        return rows;
    }

    List<VirtualRow> labels(TableChoice choice) throws InterruptedException {
        var rows = new ArrayList<VirtualRow>();
        count(choice)
                .forEach((database, found) ->
                        found.labels()
                                .forEach(each ->
                                        rows.add(
                                                new VirtualRow.OfCounts(
                                                        List.of(
                                                                database,
                                                                each.metric(),
                                                                each.label(),
                                                                each.series(),
                                                                each.values(),
                                                                each.newValues())))));
        return rows;
    }

    private Map<String, Cardinality> count(TableChoice choice) throws InterruptedException {
        long length = Cardinality.PERIOD.toMillis();
        var period = new TimeRange(clock.now().toEpochMilli() - length, PromValues.MILLIS_MAX);
        var names = choice.only(TableChoice.WithNames.class);
        var counted = countedOfNames.computeIfAbsent(names, _ -> new TreeMap<>());
        var databases =
                sources.cache().all().stream()
                        .filter(Table::isPhysical)
                        .map(table -> table.name().schema())
                        .distinct()
                        .filter(database ->
                                choice.reaches(database) && !counted.containsKey(database))
                        .toList();
        var store = runner.metrics(session);

        try (var memory = runner.newPromqlMemory()) {
            for (var database : databases) {
                var selector = List.of(LabelMatcher.equal("__database__", database));
                counted.put(
                        database,
                        runner.inTurn(
                                memory,
                                session,
                                () ->
                                        store.count(
                                                selector,
                                                name -> names.has(name, 0),
                                                period,
                                                length,
                                                memory)));
            }
        }
        return counted;
    }
}
