package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.greptime.GreptimeDB;
import io.greptime.WriteOp;
import io.greptime.models.AuthInfo;
import io.greptime.models.DataType;
import io.greptime.models.Table;
import io.greptime.models.TableSchema;
import io.greptime.options.GreptimeOptions;
import io.greptime.rpc.Context;

import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.SyncPutListener;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.TimeStampNanoVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// GreptimeDB's Java ingester and Arrow's client for Flight write, and notice no migration.
@ExtendWith(SharedCluster.class)
class IngesterE2E {
    static GreptimeDB connect(TestCluster cluster, String user, String password) {
        return GreptimeDB.create(
                GreptimeOptions.newBuilder(cluster.frontendPort("grpc"), "public")
                        .authInfo(new AuthInfo(user, password))
                        .build());
    }

    static Table row(String table, long time, DataType type, Object value) {
        var schema =
                TableSchema.newBuilder(table)
                        .addTag("host", DataType.String)
                        .addTimestamp("ts", DataType.TimestampNanosecond)
                        .addField(type.name().toLowerCase(Locale.ROOT), type);
        return Table.from(schema.build()).addRow("a", time, value);
    }

    @Test
    void everyTypeGetsItsColumn(TestCluster cluster) throws Exception {
        var ingester = connect(cluster, "ann", "");
        var values =
                new TreeMap<DataType, Object>(
                        Map.of(
                                DataType.Bool,
                                true,
                                DataType.Int8,
                                -8,
                                DataType.UInt16,
                                65_535,
                                DataType.UInt64,
                                -1L,
                                DataType.Float32,
                                0.5f,
                                DataType.Binary,
                                new byte[] {0, -1},
                                DataType.String,
                                "😀",
                                DataType.Date,
                                1,
                                DataType.Decimal128,
                                new BigDecimal("-12.5"),
                                DataType.Json,
                                "{\"a\": 1}"));
        var rows =
                values.entrySet().stream()
                        .map(each -> row("typed", 7, each.getKey(), each.getValue()))
                        .toList();
        var hints = Context.newDefault().withHint("merge_mode", "last_non_null");
        assertThat(ingester.write(rows, WriteOp.Insert, hints).get().getOk().getSuccess())
                .isEqualTo(values.size());
        assertThat(cluster.sql("SELECT concat_ws(' ', *COLUMNS(*)) FROM typed"))
                .contains(
                        "00.000000007 true -8 65535 18446744073709551615 0.5",
                        "xFF",
                        "1970-01-02 -12.5000000000 {\\\"a\\\":1}");
        assertThatThrownBy(() -> ingester.write(row("typed", 8, DataType.Int8, 300)).get())
                .hasStackTraceContaining("TRN-004");
        ingester.write(List.of(row("typed", 7, DataType.Bool, true)), WriteOp.Delete).get();
        assertThat(cluster.sql("SELECT count(*) FROM typed")).contains("[[0]]");
        ingester.shutdownGracefully();
    }

    @SuppressWarnings("try") // no thread interrupts the test while it closes its client
    @Test
    void streamAndBulkWriteGoOnWhileARegionMoves(TestCluster cluster) throws Exception {
        cluster.sql(
                "CREATE TABLE ingested (host STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX,"
                        + " float64 DOUBLE DEFAULT 2) WITH (append_mode = 'true')");
        var ingester = connect(cluster, "ann", "");
        var stream = ingester.streamWriter();
        try (var allocator = new RootAllocator();
                var flight =
                        FlightClient.builder(
                                        allocator,
                                        new Location("grpc://" + cluster.frontendPort("grpc")))
                                .build();
                var times = new TimeStampNanoVector("ts", allocator);
                var rows = VectorSchemaRoot.of(times);
                var replies = new SyncPutListener()) {
            var bulk = flight.startPut(FlightDescriptor.path("ingested"), rows, replies);
            assertThat(next(replies)).contains("\"request_id\":0");
            int rounds =
                    new Admin(cluster)
                            .moveDuring(
                                    "ingested",
                                    round -> {
                                        stream.write(row("ingested", round, DataType.Float64, 1.0));
                                        times.setSafe(0, round);
                                        rows.setRowCount(1);
                                        var metadata = allocator.buffer(64);
                                        metadata.writeBytes(
                                                "{\"request_id\":7}"
                                                        .getBytes(StandardCharsets.UTF_8));
                                        bulk.putNext(metadata);
                                        assertThat(next(replies))
                                                .contains("\"request_id\":7,\"affected_rows\":1,");
                                    });
            bulk.completed();
            bulk.getResult();
            assertThat(stream.completed().get().getSuccess()).isEqualTo(rounds);
            assertThat(cluster.sql("SELECT sum(float64)::INT FROM ingested"))
                    .contains("[[" + 3 * rounds + "]]");
        }
        ingester.shutdownGracefully();
    }

    private static String next(SyncPutListener replies) throws Exception {
        try (var reply = replies.read()) {
            return StandardCharsets.UTF_8
                    .decode(reply.getApplicationMetadata().nioBuffer())
                    .toString();
        }
    }
}
