package terrane.frontend.job.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.Test;

import terrane.core.MemoryLimiter;
import terrane.core.rows.RegionBatch;
import terrane.frontend.job.rules.GroupState.RuleState;
import terrane.query.promql.Labels;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntUnaryOperator;

/// Tests an outage of a whole fleet, in which one rule has an alert for each host.
class ManyAlertsTest {
    private static final long NOW = 1_000_000;
    private static final RuleGroup.Rule RULE =
            RuleGroup.parse(
                            """
                            groups:
                            - name: g
                              rules:
                              - alert: Down
                                expr: up == 0
                                annotations: {summary: '{{ $labels.host }} ist gestört'}
                            """)
                    .getFirst()
                    .rules()
                    .getFirst();

    private final MemoryLimiter limiter = new MemoryLimiter("alerts", 1 << 20);

    private static FoundAlerts find(int from, int to, List<Alert> before, AlertMemory memory)
            throws InterruptedException {
        var series = new LinkedHashMap<Labels, Double>();
        for (int host = from; host < to; host++) {
            series.put(Labels.of(Map.of("host", "host-" + host)), 0.0);
        }
        return FoundAlerts.of(
                RULE, series, before, new TemplateFunctions(_ -> Map.of()), memory, NOW);
    }

    private static List<Alert> firing(int count) throws InterruptedException {
        try (var memory = new AlertMemory(new MemoryLimiter("alerts", 1 << 30))) {
            return Alert.next(RULE, List.of(), find(0, count, List.of(), memory).alerts(), NOW, 1);
        }
    }

    private static RuleState state(List<Alert> alerts) {
        return new RuleState("rule", "", 0, alerts);
    }

    @Test
    void aRuleHasAsManyAlertsAsFitIntoMemory() throws InterruptedException {
        try (var memory = new AlertMemory(limiter)) {
            var some = find(0, 3_000, List.of(), memory);
            assertThat(some.alerts()).hasSize(3_000);
            assertThat(some.error()).isEmpty();
            assertThat(some.alerts().getLast().annotations())
                    .containsEntry("summary", "host-2999 ist gestört");

            memory.hold(new GroupState(NOW, List.of(state(some.alerts()))));
            var many = find(0, 10_000, some.alerts(), memory);
            assertThat(many.alerts()).hasSizeBetween(3_500, 4_500);
            assertThat(many.error())
                    .contains("alerts=%d series=10000".formatted(many.alerts().size()));
            assertThat(limiter.usedBytes()).isLessThanOrEqualTo(limiter.limitBytes());
        }
        assertThat(limiter.usedBytes()).isZero();
    }

    @Test
    void withoutMemoryActiveAlertsGoOnAndOtherRulesRaiseTheirs() throws InterruptedException {
        var active = firing(9_000).subList(6_000, 9_000);
        limiter.force(limiter.limitBytes());
        try (var memory = new AlertMemory(limiter)) {
            assertThat(find(0, 9_000, active, memory).alerts().stream().map(Alert::labels))
                    .containsExactlyElementsOf(active.stream().map(Alert::labels).toList());
            assertThat(find(0, 5_000, active, memory).alerts()).hasSize(AlertMemory.GRANTED_COUNT);
        }
    }

    @Test
    void resolvedAlertsLeaveTheirRoomToTheNextOutage() throws InterruptedException {
        try (var memory = new AlertMemory(limiter)) {
            List<Alert> alerts = List.of();
            var sizes = new ArrayList<Integer>();
            // Each outage hits other hosts, and is over an evaluation later.
            for (int round = 0; round < 6; round++) {
                int first = 10_000 * (round + 1);
                var found = find(first, round % 2 == 0 ? first + 9_000 : first, alerts, memory);
                alerts = Alert.next(RULE, alerts, found.alerts(), NOW, 1);
                memory.hold(new GroupState(NOW, List.of(state(alerts))));
                sizes.add(found.alerts().size());
                assertThat(alerts).hasSizeBetween(sizes.getFirst(), sizes.getFirst() + 2_000);
            }
            int fitting = sizes.getFirst();
            assertThat(fitting).isGreaterThan(3_500);
            assertThat(sizes).containsExactly(fitting, 0, fitting, 0, fitting, 0);
        }
    }

    @Test
    void aStateThatFitsIntoARowIsStoredWhole() throws InterruptedException {
        var state = new GroupState(NOW, List.of(state(firing(10_000)), state(List.of())));
        assertThat(GroupStateCodec.decode(GroupStateCodec.encode(state))).isEqualTo(state);
    }

    @Test
    void aLargerStateKeepsSmallRulesAndFiringAlertsAndSaysSo() throws InterruptedException {
        var large = new ArrayList<Alert>();
        for (var alert : firing(30_000)) {
            large.add(Alert.found(Labels.of(alert.labels()), alert.annotations(), 0, NOW));
        }
        large.addAll(firing(1));
        var small = state(firing(100));
        var json = GroupStateCodec.encode(new GroupState(NOW, List.of(state(large), small)));

        assertThat(json.getBytes(StandardCharsets.UTF_8).length)
                .isBetween(RegionBatch.ROW_BYTES_MAX - 10_000, RegionBatch.ROW_BYTES_MAX - 1_000);
        var stored = GroupStateCodec.decode(json).rules();
        assertThat(stored.getLast()).isEqualTo(small);
        assertThat(stored.getFirst().alerts().getFirst()).isEqualTo(large.getLast());
        assertThat(stored.getFirst().error())
                .contains("stored=%d alerts=30001".formatted(stored.getFirst().alerts().size()));
    }

    /// Stands for an Alertmanager.
    private static final class Receiver implements AutoCloseable {
        private final List<List<String>> batches = new CopyOnWriteArrayList<>();
        private final HttpServer server;

        /// @param status of the reply to the batch with a number, from 0
        Receiver(IntUnaryOperator status) throws IOException {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext(
                    "/",
                    call -> {
                        var alerts = JsonMapper.shared().readTree(call.getRequestBody());
                        batches.add(alerts.findValuesAsString("host"));
                        call.sendResponseHeaders(status.applyAsInt(batches.size() - 1), -1);
                        call.close();
                    });
            server.start();
        }

        URI root() {
            return URI.create("http://localhost:%d/".formatted(server.getAddress().getPort()));
        }

        List<Integer> sizes() {
            return batches.stream().map(List::size).toList();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    @Test
    void alertsAreSentInBatchesAndAFailingAlertmanagerGetsOnlyOne()
            throws IOException, InterruptedException {
        try (var down = new Receiver(_ -> 503);
                var up = new Receiver(_ -> 200);
                var both = new AlertmanagerClient(List.of(down.root(), up.root()));
                var failing = new AlertmanagerClient(List.of(down.root()))) {
            assertThat(both.send(firing(600), NOW, 1)).hasSize(600);
            assertThat(up.sizes()).containsExactly(256, 256, 88);
            assertThat(down.sizes()).containsExactly(256);
            assertThat(failing.send(firing(600), NOW, 1)).isEmpty();
        }
    }

    @Test
    void aRefusedBatchHoldsNoOtherBack() throws IOException, InterruptedException {
        var state = new GroupState(NOW, List.of(state(firing(600))));
        try (var receiver = new Receiver(batch -> batch == 0 ? 400 : 200);
                var client = new AlertmanagerClient(List.of(receiver.root()))) {
            var after = state.sent(client.send(state.unsent(), NOW, 1));
            assertThat(receiver.sizes()).containsExactly(256, 256, 88);
            assertThat(after.unsent()).isEqualTo(state.unsent().subList(0, 256));
        }
    }

    @Test
    void anAlertmanagerThatTakesOneBatchAtATimeHearsOfAll()
            throws IOException, InterruptedException {
        var state = new GroupState(NOW, List.of(state(firing(600))));
        try (var receiver = new Receiver(batch -> batch % 2 == 0 ? 200 : 503);
                var client = new AlertmanagerClient(List.of(receiver.root()))) {
            var heard = new HashSet<String>();
            // So far apart that all alerts are due again.
            for (long now = NOW; now < NOW + 300_000; now += 100_000) {
                state = new GroupState(now, state.rules());
                state = state.sent(client.send(state.unsent(), now, 1));
                heard.addAll(receiver.batches.get(receiver.batches.size() - 2));
            }
            assertThat(heard).hasSize(600);
        }
    }
}
