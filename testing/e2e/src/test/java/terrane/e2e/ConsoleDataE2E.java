package terrane.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import static org.awaitility.Awaitility.await;

import static terrane.e2e.ConsoleBrowser.labelled;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;

import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.Quoting;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// One flow for each of the console's pages for data, in a real browser. Names, lines and
/// attributes have markup and quotes, which must stay text in the page and in its queries.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleDataE2E {
    private static final String DB = "console_data";
    private static final String ODD = "<script>alert(1)</script><img src=x>'\"\\";
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    /// Of a busy machine. A test that passes does not wait for it.
    private static final double TIMEOUT_MILLIS = 60_000;

    private final long startNanos = (Instant.now().getEpochSecond() - 60) * 1_000_000_000;
    private ConsoleBrowser browser;
    private TestCluster cluster;

    @BeforeAll
    void fill(TestCluster shared) throws Exception {
        cluster = shared;
        browser = new ConsoleBrowser();
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
        cluster.sql("CREATE DATABASE " + DB);
        sendSpans();
        sendMetrics();
        sendLog("ERROR", "declined " + ODD, TRACE, ODD);
        sendLog("INFO", "declined nothing", "", "plain");
        sendLog("INFO", "paid", "", ODD);
    }

    @AfterAll
    void drop() throws Exception {
        browser.close();
        var rules =
                "http://%s/v1/prometheus/rules/odd.yml?db=%s".formatted(cluster.frontendHttp(), DB);
        cluster.calls().send("DELETE", rules, "", Map.of());
        // The rule's last evaluation may create its tables again while the database is dropped.
        await("the database is dropped")
                .atMost(Duration.ofMillis((long) TIMEOUT_MILLIS))
                .untilAsserted(() -> cluster.sql("DROP DATABASE IF EXISTS " + DB));
    }

    private static String json(String text) {
        return JsonMapper.shared().writeValueAsString(text);
    }

    private static String attribute(String key, String value) {
        return "{\"key\": %s, \"value\": {\"stringValue\": %s}}".formatted(json(key), json(value));
    }

    private String post(String path, String type, String body) throws Exception {
        var headers = Map.of("Content-Type", type, "x-greptime-db-name", DB);
        var response =
                cluster.calls().post("http://" + cluster.frontendHttp() + path, body, headers);
        Assertions.assertThat(response.isSuccess()).as(response.body()).isTrue();
        return response.body();
    }

    private String sql(String sql) throws Exception {
        return post(
                "/v1/sql?format=csv",
                "application/x-www-form-urlencoded",
                "sql=" + HttpCalls.encoded(sql));
    }

    private void sendSpans() throws Exception {
        var span =
                """
                {"traceId": "%s", "spanId": "%016x", "parentSpanId": "%s", "name": %s,
                 "attributes": [%s], "startTimeUnixNano": "%d", "endTimeUnixNano": "%d",
                 "status": {"code": %d}}
                """;
        var spans =
                List.of(
                        span.formatted(
                                TRACE,
                                2,
                                "%016x".formatted(1),
                                json(ODD),
                                attribute(ODD, ODD),
                                startNanos + 50_000_000,
                                startNanos + 75_000_000,
                                2),
                        span.formatted(
                                TRACE,
                                1,
                                "",
                                json("checkout"),
                                "",
                                startNanos,
                                startNanos + 100_000_000,
                                0),
                        span.formatted(
                                "1".repeat(32),
                                3,
                                "",
                                json("browse"),
                                "",
                                startNanos + 1_000_000_000,
                                startNanos + 1_001_000_000,
                                0));
        post(
                "/v1/traces",
                "application/json",
                """
                {"resourceSpans": [{"resource": {"attributes": [%s]},
                 "scopeSpans": [{"spans": [%s]}]}]}
                """
                        .formatted(attribute("service.name", ODD), String.join(",", spans)));
    }

    private void sendLog(String level, String body, String trace, String value) throws Exception {
        post(
                "/v1/logs",
                "application/json",
                """
                {"resourceLogs": [{"scopeLogs": [{"logRecords": [{"timeUnixNano": "%d",
                 "severityText": "%s",
                 "body": {"stringValue": %s}, "traceId": "%s", "attributes": [%s]}]}]}]}
                """
                        .formatted(startNanos, level, json(body), trace, attribute(ODD, value)));
    }

    /// `steady` has a sample in this hour and in the one before, `requests` two new series.
    private void sendMetrics() throws Exception {
        var point =
                """
                {"timeUnixNano": "%d", "asDouble": 7, "attributes": [%s], "exemplars": [%s]}
                """;
        var exemplar =
                "{\"timeUnixNano\": \"%d\", \"asDouble\": 0.25, \"traceId\": \"%s\"}"
                        .formatted(startNanos, TRACE);
        post(
                "/v1/metrics",
                "application/json",
                """
                {"resourceMetrics": [{"scopeMetrics": [{"metrics": [
                 {"name": "requests", "gauge": {"dataPoints": [%s, %s]}},
                 {"name": "steady", "gauge": {"dataPoints": [%s, %s]}}]}]}]}
                """
                        .formatted(
                                point.formatted(startNanos, attribute("path", ODD), exemplar),
                                point.formatted(startNanos, attribute("path", "/"), ""),
                                point.formatted(startNanos, attribute("zone", "a"), ""),
                                point.formatted(
                                        startNanos - 3_600_000_000_000L,
                                        attribute("zone", "a"),
                                        "")));
    }

    private Page open(String name) {
        return browser.open(cluster.frontendHttp(), name + "?db=" + DB);
    }

    private void finish(Page page, String name) {
        assertThat(page.locator("main script, main img")).hasCount(0);
        browser.finish(page, name);
    }

    private static Locator having(Page page, String selector, String text) {
        return page.locator(selector).filter(new Locator.FilterOptions().setHasText(text));
    }

    /// Replaces the editor's text, types on, and chooses a completion.
    private static void complete(Page page, String text, String typed, String option) {
        labelled(page, "SQL").click();
        page.keyboard().press("Control+a");
        page.keyboard().press("Delete");
        page.keyboard().insertText(text);
        page.keyboard().type(typed);
        having(page, ".cm-completionLabel", option).first().click();
    }

    @Test
    void queryCompletesTheNamesOfTheChosenDatabase() throws Exception {
        var table = Quoting.name("odd " + ODD);
        sql("CREATE TABLE %s (ts TIMESTAMP TIME INDEX, \"Total Sum\" DOUBLE)".formatted(table));
        sql("INSERT INTO %s VALUES (0, 12.5)".formatted(table));
        var page = browser.open(cluster.frontendHttp(), "query");
        labelled(page, "SQL").waitFor();
        labelled(page, "Database").selectOption(DB);
        having(page, ".schema b", ODD).click();
        page.keyboard().press("Control+Enter");
        assertThat(page.locator(".grid .row")).containsText("12.5");

        complete(page, "SELECT 1 FROM ", "opentelemetry_l", "opentelemetry_logs");
        assertThat(labelled(page, "SQL")).hasText("SELECT 1 FROM opentelemetry_logs");
        complete(page, "SELECT 1 FROM " + table + " WHERE ", "Tot", "Total Sum");
        assertThat(labelled(page, "SQL")).containsText("WHERE \"Total Sum\"");

        labelled(page, "Language").selectOption("3600");
        complete(page, "1 + ", "requ", "requests");
        assertThat(labelled(page, "SQL")).hasText("1 + requests");
        complete(page, "requests{", "pa", "path");
        assertThat(labelled(page, "SQL")).hasText("requests{path");
        complete(page, "requests{path=\"", "<s", ODD);
        page.keyboard().insertText("\"}");
        page.keyboard().press("Control+Enter");
        assertThat(page.locator(".grid .row").first()).containsText(ODD);
        page.locator(".exemplars summary").click();
        having(page, ".exemplars a", TRACE).click();
        assertThat(page.locator(".waterfall h2")).containsText("checkout");
        finish(page, "completion");
    }

    @Test
    void logsAreSearchedFilteredAndFollowed() throws Exception {
        var page = open("logs");
        labelled(page, "Table").selectOption("opentelemetry_logs");
        assertThat(page.locator(".counts h2")).containsText("3 logs1 error");
        labelled(page, "Search").fill("declined");
        page.keyboard().press("Enter");
        assertThat(page.locator(".line")).hasCount(2);

        having(page, ".line", ODD).locator(".time").click();
        having(page, "dt", "log_attributes." + ODD).locator("+ dd .value").click();
        assertThat(page.locator(".chip")).containsText(ODD + " = " + ODD);
        assertThat(page.locator(".message")).hasText(new String[] {"declined " + ODD});

        page.getByText("Follow live").click();
        assertThat(page.getByText("Follow live")).hasAttribute("aria-pressed", "true");
        sendLog("INFO", "declined elsewhere", "", "plain");
        sendLog("INFO", "declined again", "", ODD);
        assertThat(having(page, ".line", "declined again")).isVisible();
        assertThat(page.locator(".line")).hasCount(2);

        page.locator(".histogram a").click();
        assertThat(labelled(page, "Time")).hasValue("");
        labelled(page, "Search").fill(ODD + " -again");
        page.keyboard().press("Enter");
        assertThat(page.locator(".message")).hasText(new String[] {"declined " + ODD});
        page.locator(".line a").click();
        assertThat(page.locator(".waterfall h2")).containsText("checkout");
        finish(page, "logs");
    }

    @Test
    void traceIsFoundAndShownWithItsLogsAndExemplars() {
        var page = open("traces");
        assertThat(page.locator("td a")).hasText(new String[] {"browse", "checkout"});
        labelled(page, "Order").selectOption("slowest");
        assertThat(page.locator("td a")).hasText(new String[] {"checkout", "browse"});
        labelled(page, "Service").selectOption(ODD);
        labelled(page, "Operation").selectOption(ODD);
        assertThat(page.locator("td a")).hasText(new String[] {"checkout"});
        assertThat(page.locator("tbody tr")).containsText("1 failed");

        page.locator("td a").click();
        assertThat(page.locator(".what")).containsText(new String[] {"checkout", "error " + ODD});
        assertThat(page.locator(".track i").last()).hasAttribute("style", "left: 50%; width: 25%;");
        page.locator(".what").last().click();
        assertThat(having(page, "dt", ODD).locator("+ dd")).hasText(ODD);
        assertThat(page.locator(".message")).hasText(new String[] {"declined " + ODD});
        page.getByText("Find them").click();
        assertThat(page.locator("tbody tr")).containsText("requests{path=" + json(ODD));
        page.locator("button.fold").click();
        assertThat(page.locator(".what")).hasCount(1);
        finish(page, "traces");
    }

    @Test
    void seriesNamesTheMetricAndTheLabelThatGrow() {
        var page = open("series");
        assertThat(labelled(page, "Largest metrics")).containsText("steady1");
        assertThat(labelled(page, "Growing metrics")).containsText("requests2");
        assertThat(labelled(page, "Growing metrics")).not().containsText("steady");

        labelled(page, "Growing metrics").getByText("requests").click();
        assertThat(labelled(page, "Largest labels").locator("tr")).hasText(new String[] {"path2"});
        assertThat(labelled(page, "Most common values")).containsText("path=" + ODD);
        finish(page, "series");
    }

    @Test
    void rulesShowTheirAlertsAndFlowsTheirLastRun() throws Exception {
        post(
                "/v1/prometheus/rules/odd.yml",
                "application/yaml",
                """
                groups:
                  - name: %s
                    interval: 1s
                    rules:
                      - alert: Always
                        expr: vector(1)
                        labels: {who: %1$s}
                        annotations: {summary: %1$s}
                """
                        .formatted(json(ODD)));
        sql("CREATE TABLE source (ts TIMESTAMP TIME INDEX, v DOUBLE)");
        sql("INSERT INTO source VALUES (0, 1)");
        sql(
                """
                CREATE FLOW sums SINK TO sink COMMENT %s
                AS SELECT date_bin(INTERVAL '1 minute', ts) AS minute, sum(v) FROM source GROUP BY 1
                """
                        .formatted(Quoting.text(ODD)));
        sql("ADMIN flush_flow('sums')");

        var page = open("rules");
        assertThat(page.locator(".alerts .state")).hasText("firing");
        assertThat(page.locator(".alerts .label")).hasText("who=" + ODD);
        assertThat(page.locator(".alerts .item")).containsText("summary: " + ODD);
        assertThat(page.locator(".group h2")).containsText(ODD);
        assertThat(page.locator(".flows .item")).containsText(ODD);
        assertThat(page.locator(".flows .item")).containsText("wrote");
        page.locator(".flows a").click();
        labelled(page, "SQL").press("Control+Enter");
        assertThat(page.locator(".grid .row")).containsText("1970-01-01");
        finish(page, "rules");
    }

    private static void drop(Page page, String name, String text) {
        page.locator(".drop").waitFor();
        var files =
                page.evaluateHandle(
                        """
                        ([name, text]) => {
                          const files = new DataTransfer();
                          files.items.add(new File([text], name));
                          return files;
                        }
                        """,
                        List.of(name, text));
        page.dispatchEvent(".drop", "drop", Map.of("dataTransfer", files));
    }

    @Test
    void droppedFileBecomesATableAndABadOneWritesNothing() throws Exception {
        var cell = '"' + ODD.replace("\"", "\"\"") + '"';
        var header = "time,%s,v\n".formatted(cell);
        var page = open("import");
        drop(
                page,
                "<img src=x>'.csv",
                header + "1767261600,%s,1\n1767261660,b,2\n".formatted(cell));
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("--time-unit");
        labelled(page, "Table").fill("dropped");
        labelled(page, "Options").fill("--time-unit s --tags ''");
        page.keyboard().press("Enter");
        assertThat(page.locator(".sample")).containsText(ODD);
        Assertions.assertThat(labelled(page, "New table").inputValue()).doesNotContain("PRIMARY");
        page.getByText("Create the table and import 2 rows").click();
        assertThat(page.locator(".note.good")).containsText("2 rows imported");
        Assertions.assertThat(sql("SELECT * FROM dropped WHERE v = 1"))
                .contains("1767261600000", cell);

        var bad = header + "2026-01-02 00:00:00,c,3\n2026-01-02 00:00:01,d,x\n";
        var url =
                "http://%s/v1/import/file?db=%s&table=dropped"
                        .formatted(cluster.frontendHttp(), DB);
        Assertions.assertThat(cluster.calls().post(url, bad, Map.of()).body()).contains("line 3");
        drop(page, "dropped.csv", bad);
        assertThat(page.getByRole(AriaRole.ALERT)).containsText("line 3");
        labelled(page, "Options").fill("--skip-bad-records");
        page.keyboard().press("Enter");
        page.getByText("Import 1 row").click();
        assertThat(page.locator(".note.good")).containsText("1 row imported");
        Assertions.assertThat(sql("SELECT sum(v) FROM dropped").strip()).isEqualTo("6");
        finish(page, "import");
    }
}
