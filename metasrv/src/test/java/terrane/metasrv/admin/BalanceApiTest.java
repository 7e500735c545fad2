package terrane.metasrv.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.metasrv.placement.BalanceFixture;

import java.util.LinkedHashMap;
import java.util.Map;

class BalanceApiTest {
    private BalanceFixture fixture;
    private BalanceApi api;

    @BeforeEach
    void createFixture() throws InterruptedException {
        fixture = new BalanceFixture();
        api = new BalanceApi(fixture.metasrv.store, fixture.driver);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private String send(String method, String pathAndQuery) throws InterruptedException {
        int question = pathAndQuery.indexOf('?');
        var path = question < 0 ? pathAndQuery : pathAndQuery.substring(0, question);
        var params = new LinkedHashMap<String, String>();
        AdminRequest.parse(question < 0 ? "" : pathAndQuery.substring(question + 1), params);
        var full = BalanceApi.PREFIX + path;
        return api.answer(new AdminRequest(method, full, full, params, Map.of())).body();
    }

    private void assertRefused(String pathAndQuery, String... words) {
        assertThatThrownBy(() -> send("POST", pathAndQuery))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void planIsShownAndCarriedOut() throws InterruptedException {
        var plan = send("GET", "plan");
        assertThat(plan)
                .startsWith("{\"plan_id\":\"")
                .contains("\"mode\":\"advise\"", "\"busiest\":3.0", "\"busiest_after\":1.0")
                .contains("\"region\":\"cpu/0\",\"from_peer_id\":1,\"to_peer_id\":2")
                .contains("\"moves\":true,\"verdict\":\"GOOD\"");
        var id = plan.substring(12, 28);
        assertThat(send("POST", "run?plan_id=" + id)).startsWith("{\"plan_id\":\"" + id);
        await().until(fixture::isSettled);
        assertThat(fixture.leaders()).doesNotHaveDuplicates();
        assertThat(send("GET", "explain?region_id=cpu/0"))
                .contains("\"why_here\":\"region_balancing at ", "\"verdict\":\"RESTING\"");
    }

    @Test
    void policyIsChangedAndPartsThatAreNotNamedStay() throws InterruptedException {
        send("POST", "mode?mode=on");
        send("POST", "policy?moves_max=2&windows=22:00-06:00&time_zone=Europe/Berlin");
        send("POST", "pin?region_id=mem/1&peer_ids=1,3");
        send("POST", "pin?table=cpu&peer_ids=2");
        assertThat(send("GET", "policy"))
                .isEqualTo(
                        "{\"mode\":\"on\",\"moves_max\":2,\"cache_gib_per_hour\":100,"
                                + "\"windows\":[\"22:00-06:00\"],\"time_zone\":\"Europe/Berlin\","
                                + "\"pins\":[{\"pinned\":\"greptime.public.cpu\",\"peer_ids\":[2]},"
                                + "{\"pinned\":\"mem/1\",\"peer_ids\":[1,3]}]}");
        send("POST", "policy?windows=");
        send("POST", "pin?region_id=mem/1");
        assertThat(send("POST", "pin?table=cpu&peer_ids="))
                .contains("\"windows\":[]", "\"pins\":[]");
    }

    @Test
    void malformedParametersAreRefusedWithAnExample() {
        assertRefused("mode?mode=maybe", "off, advise or on", "mode=on");
        assertRefused("policy?moves_max=0", "mode=advise");
        assertRefused("policy?windows=9-5", "windows=22:00-06:00");
        assertRefused("policy?time_zone=Mars", "time_zone=Europe/Berlin");
        assertRefused("pin?table=cpu&peer_ids=9", "no such datanode: peer_id=9");
        assertRefused("pin?region_id=cpu/1&peer_ids=1", "region_id is malformed");
        assertRefused("pin?region_id=disk/0&peer_ids=1", "no such table");
        assertRefused("run?plan_id=x", "terrane balance plan");
    }

    @Test
    void unknownEndpointNamesTheKnownOnes() throws InterruptedException {
        assertThat(send("POST", "plan")).contains("unknown endpoint", "GET /admin/balance/plan");
    }
}
