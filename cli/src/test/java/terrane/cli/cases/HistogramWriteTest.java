package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.cli.cases.RemoteRequests.message;
import static terrane.cli.cases.RemoteRequests.outcome;
import static terrane.cli.cases.RemoteRequests.series;
import static terrane.cli.cases.RemoteRequests.span;
import static terrane.cli.cases.RemoteRequests.write;
import static terrane.cli.cases.RemoteRequests.zigzag;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.xerial.snappy.Snappy;

import terrane.core.scan.SampleSink;
import terrane.frontend.write.proto.ProtoMessage;

import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What remote write stores of native histograms.
@ExtendWith(CaseCluster.Shared.class)
class HistogramWriteTest {
    /// One observation in the zero bucket, two in (0.5, 1], one in (4, 8], and three in [-2, -1).
    private static final ByteString INTEGERS =
            message(1, 7, 3, 1.5, 5, 0.001, 6, 1)
                    .concat(message(8, span(1, 1), 9, new long[] {3}))
                    .concat(message(11, span(0, 1), 11, span(2, 1), 12, new long[] {2, -1}));

    private static final ByteString CUSTOM =
            message(2, 2.5, 3, 9.0, 4, zigzag(-53), 11, span(0, 3), 14, 3)
                    .concat(message(13, new double[] {0.5, 0, 2}, 16, new double[] {1, 2.5}));

    /// Without its empty bucket.
    private static final ByteString CUSTOM_AS_STORED =
            message(2, 2.5, 3, 9.0, 4, zigzag(-53), 5, 0.0, 7, 0.0, 14, 3)
                    .concat(message(11, span(0, 1), 11, span(1, 1), 13, new double[] {0.5, 2}))
                    .concat(message(16, new double[] {1, 2.5}));

    private static ByteString at(long millis, ByteString histogram) {
        return histogram.concat(message(15, millis));
    }

    private static List<String> rows(CaseSession session, String sql)
            throws IOException, InterruptedException {
        var answer = session.run(sql);
        assertThat(answer.error()).isEmpty();
        return answer.rows();
    }

    @Test
    void bothVersionsStoreEveryKindAndCountIt(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("histogram_kinds")) {
            var stale = message(3, SampleSink.ABSENT);
            var first =
                    series("h", "a", 2, message(1, 4.0, 2, 1), 4, at(2, INTEGERS), 4, at(3, stale));
            assertThat(outcome(write(session, first))).isEqualTo("204: 1 2 0");
            var series = message(1, new byte[] {1, 2, 3, 4}, 3, at(4, CUSTOM));
            var second = message(4, "", 4, "__name__", 4, "h", 4, "job", 4, "a", 5, series);
            assertThat(outcome(RemoteRequests.writeSecond(session, second)))
                    .isEqualTo("204: 0 1 0");
            var query =
                    """
                    SELECT greptime_value, histogram_count(greptime_histogram),
                      histogram_sum(greptime_histogram),
                      regexp_replace(histogram_buckets(greptime_histogram),
                        '"(lower|upper|count)":', '', 'g')
                    FROM h ORDER BY greptime_timestamp
                    """;
            assertThat(rows(session, query))
                    .containsExactly(
                            "| 4.0 | NULL | NULL | NULL |",
                            "| NULL | 7.0 | 1.5 |"
                                    + " [{-2.0,-1.0,3.0},{-0.001,0.001,1.0},{0.5,1.0,2.0},"
                                    + "{4.0,8.0,1.0}]"
                                    + " |",
                            "| NULL | NULL | NULL | NULL |",
                            "| NULL | 2.5 | 9.0 | [{\"-Infinity\",1.0,0.5},{2.5,\"Infinity\",2.0}]"
                                    + " |");
            assertThat(readBack(session))
                    .containsExactly(
                            fields(at(2, INTEGERS.concat(message(4, 0, 14, 0)))),
                            fields(at(4, CUSTOM_AS_STORED)));
        }
    }

    private static Map<Integer, UnknownFieldSet.Field> fields(ByteString message)
            throws IOException {
        return UnknownFieldSet.parseFrom(message).asMap();
    }

    /// The histograms that remote read returns of the metric `h`.
    private static List<Map<Integer, UnknownFieldSet.Field>> readBack(CaseSession session)
            throws IOException, InterruptedException {
        var query = message(1, message(2, 9, 3, message(2, "__name__", 3, "h")));
        var reply =
                session.post(
                        "/v1/prometheus/read",
                        "application/x-protobuf",
                        Snappy.compress(query.toByteArray()),
                        BodyHandlers.ofByteArray());
        var series = new ProtoMessage(Snappy.uncompress(reply.body())).message(1).message(1);
        assertThat(series.all(2)).as("the float and the stale marker").hasSize(2);
        var found = new ArrayList<Map<Integer, UnknownFieldSet.Field>>();
        for (var each : series.all(4)) {
            found.add(fields(ByteString.copyFrom(each.bytes(), each.from(), each.length())));
        }
        return found;
    }

    @Test
    void invalidHistogramCostsOnlyItself(CaseCluster cluster) throws Exception {
        var invalid =
                Map.of(
                        "count=8, in_buckets=7", INTEGERS.concat(message(1, 8)),
                        "unknown schema", INTEGERS.concat(message(4, zigzag(-5))),
                        "as many buckets", INTEGERS.concat(message(11, span(0, -1))),
                        "negative offset", INTEGERS.concat(message(11, span(-1, 1), 12, 0)),
                        "negative count", INTEGERS.concat(message(11, span(0, 1), 12, zigzag(-2))),
                        "integer and float", INTEGERS.concat(message(13, 1.0)),
                        "ascending bounds", CUSTOM.concat(message(16, 2.0)),
                        "no zero bucket", CUSTOM.concat(message(7, 1.0)),
                        "out of bounds", at(Long.MAX_VALUE, INTEGERS),
                        "malformed", INTEGERS.substring(0, 5));
        try (var session = cluster.open("histogram_invalid")) {
            for (var each : invalid.entrySet()) {
                var reply =
                        write(session, series("h", "a", 4, each.getValue(), 4, at(1, INTEGERS)));
                assertThat(reply.body()).contains("1 refused", each.getKey());
                assertThat(outcome(reply)).isEqualTo("400: 0 1 0");
            }
            assertThat(rows(session, "SELECT count(*) FROM h")).containsExactly("| 1 |");
        }
    }
}
