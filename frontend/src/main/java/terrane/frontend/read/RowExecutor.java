package terrane.frontend.read;

import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.TerraneException;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TextFormat;
import terrane.core.table.Column;
import terrane.core.time.Clock;
import terrane.frontend.catalog.RegionPart;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.read.fanout.FirstRows;
import terrane.frontend.read.fanout.RegionStreams;
import terrane.frontend.read.plan.QueryPlan;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.RowQuery;
import terrane.query.result.ArrowCells;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.result.ResultVectors;
import terrane.query.result.RowSink;
import terrane.query.result.RowText;
import terrane.wire.Reply;
import terrane.wire.message.RegionRequest.ScanChunk;
import terrane.wire.message.RegionRequest.SelectRows;
import terrane.wire.message.RegionRequest.SelectText;
import terrane.wire.message.RegionRequest.TextChunk;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;

/// Passes on the rows that the leaders of the regions send.
final class RowExecutor {
    /// So many regions mostly have enough rows for a LIMIT.
    private static final int REGIONS_ASKED_FIRST = 2;

    private final RpcClient rpcClient;
    private final SelectExecutor executor;
    private final Function<Duration, DistributedTableSource> tables;
    private final Clock clock;

    /// @param tables finds regions that have moved, within a time
    RowExecutor(
            RpcClient rpcClient,
            SelectExecutor executor,
            Function<Duration, DistributedTableSource> tables,
            Clock clock) {
        this.tables = tables;
        this.clock = clock;
        this.rpcClient = rpcClient;
        this.executor = executor;
    }

    void run(QueryPlan.Rows plan, Duration atMost, RowSink sink) throws InterruptedException {
        var client = new RegionStreams.Client(rpcClient, clock, atMost);
        var format = sink.textFormat();
        if (format.isPresent() && canBeText(plan)) {
            passText(plan, format.get(), client, sink);
            return;
        }
        var query = plan.query();
        if (QueryPlan.Rows.fetchesFirstRows(query, plan.leaders().size())) {
            passFirst(plan, client, new Rows(query, sink));
            return;
        }
        if (!plan.isMerged()) {
            pass(plan, client, new Rows(query, sink));
            return;
        }
        var request = RowMerge.withKeys(query);
        var regions = new ArrayDeque<ReplyStream<ScanChunk>>();
        try {
            for (var leader : plan.leaders()) {
                regions.add(client.stream(leader, select(request, leader)));
            }
            merge(query, regions, new Rows(query, sink));
        } finally {
            regions.forEach(ReplyStream::close);
        }
    }

    private void passFirst(QueryPlan.Rows plan, RegionStreams.Client client, Rows rows)
            throws InterruptedException {
        var query = plan.query();
        var request = plan.isMerged() ? RowMerge.withKeys(query) : query.request();
        boolean hasTwoRounds =
                plan.leaders().size() >= QueryPlan.Rows.TWO_ROUNDS_REGIONS_MIN
                        && !maySearchLong(query);
        var regions =
                new FirstRows(client, request, this::readTimes)
                        .fetch(plan.leaders(), hasTwoRounds ? REGIONS_ASKED_FIRST : 0);
        if (plan.isMerged()) {
            merge(query, regions, rows);
            return;
        }
        for (var region : regions) {
            for (var part = region.next(); part.isPresent(); part = region.next()) {
                executor.read(part.get().arrow(), rows::begin, rows::add);
            }
        }
        rows.sink.flush();
    }

    /// With a condition on a field, a region may read all of its rows. No other should wait for it.
    private static boolean maySearchLong(RowQuery query) {
        var tagIds = query.table().schema().tags().stream().map(Column::id).toList();
        return query.predicates().stream().anyMatch(each -> !tagIds.contains(each.columnId()));
    }

    /// @param chunk of a request by [RowMerge#withKeys]
    private long[] readTimes(ScanChunk chunk) {
        var times = LongStream.builder();
        executor.read(
                chunk.arrow(),
                _ -> {},
                (rows, _) -> {
                    var column = (TimeStampVector) rows.getFieldVectors().getLast();
                    for (int row = 0; row < rows.getRowCount(); row++) {
                        times.add(column.get(row));
                    }
                });
        return times.build().toArray();
    }

    private static SelectRows select(RowRequest rows, LeaderHint leader) {
        return new SelectRows(leader.region(), leader.epoch(), leader.leader().incarnation(), rows);
    }

    /// Whether datanodes can write the result as the client gets it: then no row is left out here.
    private static boolean canBeText(QueryPlan.Rows plan) {
        var query = plan.query();
        boolean isComplete =
                query.request().selection() instanceof Selection.All
                        ? query.request().rows().limit() == ScanRequest.NO_LIMIT
                        : plan.leaders().size() == 1;
        return isComplete
                && query.offset() == 0
                && columns(query).stream().allMatch(column -> RowText.canWrite(column.type()));
    }

    private static List<Column> columns(RowQuery query) {
        return query.request().rows().columnIds().stream()
                .map(id -> query.table().schema().column(id).orElseThrow())
                .toList();
    }

    /// Afterwards no move or split of a region can break the result off.
    private <R extends Reply> RegionStreams<R> open(
            QueryPlan.Rows plan, RegionStreams.Client client, RemoteRegionScan.Requests<R> requests)
            throws InterruptedException {
        var rule = plan.query().table().partitions();
        var rows = plan.query().request().rows();
        if (!plan.mayAskLate()) {
            return RegionStreams.accepted(
                    client, plan.leaders(), leader -> requests.of(leader, rows));
        }
        return RegionStreams.following(
                client,
                plan.leaders(),
                QueryPlan.Rows.OPEN_MAX,
                leader -> requests.of(leader, rows),
                leader -> {
                    var share = rule.share(rule.place(leader.region().number()).orElseThrow());
                    return tables.apply(client.atMost())
                            .follow(new RegionPart(leader.region(), share, rows), requests);
                });
    }

    private void passText(
            QueryPlan.Rows plan, TextFormat format, RegionStreams.Client client, RowSink sink)
            throws InterruptedException {
        var selection = plan.query().request().selection();
        RemoteRegionScan.Requests<TextChunk> requests =
                (leader, rows) ->
                        new SelectText(
                                leader.region(),
                                leader.epoch(),
                                leader.leader().incarnation(),
                                new RowRequest(rows, selection),
                                format);
        try (var regions = open(plan, client, requests)) {
            sink.begin(
                    ResultVectors.schema(
                            columns(plan.query()).stream()
                                    .map(c -> new ResultColumn(c.name(), c.type().label()))
                                    .toList()));
            for (var part = regions.next(); part.isPresent(); part = regions.next()) {
                sink.add(part.get().text(), part.get().rowCount());
                sink.flush();
            }
        }
    }

    /// Passes on the rows of one region after the other, while the others send ahead.
    private void pass(QueryPlan.Rows plan, RegionStreams.Client client, Rows rows)
            throws InterruptedException {
        var selection = plan.query().request().selection();
        RemoteRegionScan.Requests<ScanChunk> requests =
                (leader, wanted) -> select(new RowRequest(wanted, selection), leader);
        try (var regions = open(plan, client, requests)) {
            for (var part = regions.next(); part.isPresent(); part = regions.next()) {
                executor.read(part.get().arrow(), rows::begin, rows::add);
                rows.sink.flush();
                if (rows.isComplete()) {
                    return;
                }
            }
        }
    }

    private void merge(RowQuery query, Collection<ReplyStream<ScanChunk>> regions, Rows rows)
            throws InterruptedException {
        var selection = query.request().selection();
        try (var merge = new RowMerge(executor.allocator(), selection, List.copyOf(regions))) {
            int count;
            do {
                try (var part = merge.next()) {
                    count = part.getRowCount();
                    rows.begin(part);
                    rows.add(part, new MapDictionaryProvider());
                }
                rows.sink.flush();
            } while (count > 0 && !rows.isComplete());
        }
    }

    /// Counts rows, so that those before the offset and behind the limit are left out.
    private static final class Rows {
        private final RowSink sink;
        private long skipped;
        private long left;
        private boolean hasBegun;
        private List<ArrowType> types = List.of();

        Rows(RowQuery query, RowSink sink) {
            this.sink = sink;
            this.skipped = query.offset();
            this.left = query.request().rows().limit();
        }

        boolean isComplete() {
            return hasBegun && left == 0;
        }

        void begin(VectorSchemaRoot rows) {
            var schema = ArrowCells.decoded(rows.getSchema());
            var own = schema.getFields().stream().map(Field::getType).toList();
            if (!hasBegun) {
                hasBegun = true;
                types = own;
                sink.begin(schema);
            } else if (!own.equals(types)) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "a column has got another type during the query; repeat it");
            }
        }

        void add(VectorSchemaRoot rows, DictionaryProvider dictionaries) {
            int count = (int) Math.min(left, rows.getRowCount());
            int from = (int) Math.min(skipped, count);
            left -= count;
            skipped -= from;
            if (from == 0 && count == rows.getRowCount()) {
                sink.add(rows, dictionaries);
            } else if (from < count) {
                try (var some = rows.slice(from, count - from)) {
                    sink.add(some, dictionaries);
                }
            }
        }
    }
}
