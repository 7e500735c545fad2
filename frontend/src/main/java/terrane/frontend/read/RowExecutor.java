package terrane.frontend.read;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;

import terrane.core.LeaderHint;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TextFormat;
import terrane.core.table.Column;
import terrane.core.time.Clock;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.read.fanout.RegionStreams;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.RowQuery;
import terrane.query.result.ArrowCells;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.result.ResultVectors;
import terrane.query.result.RowSink;
import terrane.query.result.RowText;
import terrane.wire.Request;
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

/// Passes on the rows that the leaders of the regions send.
final class RowExecutor {
    private final RpcClient rpcClient;
    private final SelectExecutor executor;
    private final Clock clock;

    RowExecutor(RpcClient rpcClient, SelectExecutor executor, Clock clock) {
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

    private static void passText(
            QueryPlan.Rows plan, TextFormat format, RegionStreams.Client client, RowSink sink)
            throws InterruptedException {
        var rows = plan.query().request();
        Function<LeaderHint, Request<TextChunk>> requests =
                leader ->
                        new SelectText(
                                leader.region(),
                                leader.epoch(),
                                leader.leader().incarnation(),
                                rows,
                                format);
        try (var regions =
                RegionStreams.open(client, plan.leaders(), plan.leaders().size(), requests)) {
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
        var request = plan.query().request();
        try (var regions =
                RegionStreams.open(
                        client,
                        plan.leaders(),
                        plan.leaders().size(),
                        leader -> select(request, leader))) {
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

        Rows(RowQuery query, RowSink sink) {
            this.sink = sink;
            this.skipped = query.offset();
            this.left = query.request().rows().limit();
        }

        boolean isComplete() {
            return hasBegun && left == 0;
        }

        void begin(VectorSchemaRoot rows) {
            if (!hasBegun) {
                hasBegun = true;
                sink.begin(ArrowCells.decoded(rows.getSchema()));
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
