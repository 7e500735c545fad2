package terrane.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import static java.util.Objects.requireNonNull;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.BoundingBox;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/// One flow for each page of the console, in a real browser, checked against the cluster's state.
/// [UnreadableRecordE2E] gives up a record on the page Records.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleE2E {
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(60);

    private ConsoleBrowser browser;

    @BeforeAll
    void startBrowser() {
        browser = new ConsoleBrowser();
    }

    @AfterAll
    void closeBrowser() {
        browser.close();
    }

    @BeforeEach
    void fill(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE shown (host STRING, ts TIMESTAMP(3) TIME INDEX, used BIGINT,
                  PRIMARY KEY (host))
                PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');
                INSERT INTO shown VALUES ('a', '2026-01-01', 9007199254740993),
                  ('x', '2026-01-02', 2)
                """);
    }

    @AfterEach
    void drop(TestCluster cluster) throws Exception {
        cluster.sql("DROP TABLE shown");
    }

    private static Admin.RegionAt region(TestCluster cluster) {
        return new Admin(cluster).route("shown").getFirst();
    }

    private static int leader(TestCluster cluster) {
        return region(cluster).leader().orElseThrow();
    }

    private static void awaitLeader(TestCluster cluster, int peer) {
        await("datanode " + peer + " leads the region")
                .atMost(MOVE_TIMEOUT)
                .until(() -> region(cluster).leader().filter(now -> now == peer).isPresent());
    }

    /// Shows the text within the time that a move takes on a busy machine.
    private static void awaitText(Locator place, String text) {
        assertThat(place)
                .containsText(
                        text,
                        new LocatorAssertions.ContainsTextOptions()
                                .setTimeout((double) MOVE_TIMEOUT.toMillis()));
    }

    /// A narrow tile has no room for the name, and its width depends on the regions and the load
    /// that other tests have left in the cluster.
    private static void assertNamed(Locator tile, String table) {
        assertThat(tile).hasAccessibleName(Pattern.compile("^" + table + "[ ,]"));
    }

    /// Puts the pointer on a tile. Tiles follow the cluster until the pointer is among them, and
    /// then end the change that they have begun.
    private static void pointAt(Page page, Locator tile) {
        var lanes = page.locator(".lanes");
        lanes.locator(".name").first().hover();
        lanes.evaluate(
                """
                lanes => Promise.allSettled(
                    lanes.getAnimations({subtree: true}).map(change => change.finished))
                """);
        tile.hover();
    }

    @Test
    void tileStaysUnderThePointerWhileTheClusterChanges(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE busy (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX)
                PARTITION BY HASH (host) PARTITIONS 6
                """);
        var page = browser.open(cluster.frontendHttp(), "cluster");
        var tile = page.locator("[data-region='%s']".formatted(region(cluster).region()));
        var busy = page.locator(".tile[aria-label^='busy ']");
        assertThat(busy).hasCount(6);
        pointAt(page, tile);
        var before = box(tile);
        cluster.sql(
                """
                CREATE TABLE later (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX)
                PARTITION BY HASH (host) PARTITIONS 3
                """);

        await("the page shows the load")
                .pollInSameThread()
                .atMost(MOVE_TIMEOUT)
                .until(() -> {
                    writeBusy(cluster);
                    page.mouse().move(before.x + 1, before.y + 2);
                    page.mouse().move(before.x + 2, before.y + 2);
                    return requireNonNull(busy.first().getAttribute("aria-label"))
                            .matches(".*, [1-9].*");
                });
        pointAt(page, tile);
        assertThat(page.locator(".tile[aria-label^='later ']")).hasCount(0);
        assertThat(box(tile).x).isCloseTo(before.x, within(0.5));
        assertThat(box(tile).width).isCloseTo(before.width, within(0.5));

        page.locator("header").hover();
        await("the tiles follow the load again")
                .pollInSameThread()
                .atMost(MOVE_TIMEOUT)
                .until(() -> {
                    writeBusy(cluster);
                    return box(busy.first()).width > 2 * box(tile).width;
                });
        browser.finish(page, "pointer");
        cluster.sql("DROP TABLE busy NOW; DROP TABLE later NOW");
    }

    private static BoundingBox box(Locator tile) {
        return requireNonNull(tile.boundingBox());
    }

    private static void writeBusy(TestCluster cluster) throws Exception {
        cluster.sql("INSERT INTO busy SELECT 'h' || range, now() FROM range(60)");
    }

    @Test
    void tileThatIsDraggedToAnotherDatanodeMovesItsRegion(TestCluster cluster) {
        int from = leader(cluster);
        int to = (from + 1) % TestCluster.DATANODES;
        var page = browser.open(cluster.frontendHttp(), "cluster");
        var tile = page.locator("[data-region='%s']".formatted(region(cluster).region()));
        assertNamed(tile, "shown");
        pointAt(page, tile);
        page.mouse().down();
        page.locator("[data-peer='%d'] .name".formatted(to)).hover();
        page.mouse().up();
        awaitText(page.locator("aside"), "Now on datanode " + to);
        awaitLeader(cluster, to);

        page.locator("[data-peer='%d']".formatted(to)).locator(tile).focus();
        page.keyboard().press("Space");
        for (int step = 0; step < TestCluster.DATANODES - 1; step++) {
            page.keyboard().press("ArrowDown");
        }
        page.keyboard().press("Enter");
        awaitLeader(cluster, from);
        browser.finish(page, "cluster");
    }

    @Test
    void regionIsSplitAndMergedWithItsNeighbour(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE halved (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX);
                INSERT INTO halved VALUES ('a', 1), ('b', 2), ('c', 3), ('d', 4)
                """);
        var admin = new Admin(cluster);
        var page = browser.open(cluster.frontendHttp(), "cluster");
        var parent =
                page.locator(
                        "[data-region='%s']".formatted(admin.route("halved").getFirst().region()));
        var panel = page.locator("aside");

        pointAt(page, parent);
        parent.click();
        ConsoleBrowser.labelled(page, "Split halved 0").click();
        awaitText(panel, "The split of halved 0 → 1, 2 took");
        assertThat(parent).hasCount(0);
        for (var child : admin.route("halved")) {
            assertThat(page.locator("[data-region='%s']".formatted(child.region()))).isVisible();
        }

        ConsoleBrowser.labelled(page, "Merge with halved 2").click();
        awaitText(panel, "The merge of halved 1, 2 → 3 took");
        assertThat(page.locator("[data-repartition]").first()).containsText("both sides agree");
        var merged = admin.route("halved").getFirst().region();
        assertNamed(page.locator("[data-region='%s']".formatted(merged)), "halved");
        browser.finish(page, "split");
        cluster.sql("DROP TABLE halved");
    }

    /// A pin makes regions move in a cluster that has nothing to do. On a busy machine the move may
    /// be rolled back, because writers would wait for too long.
    @Test
    void planOfTheBalancerIsCarriedOut(TestCluster cluster) throws Exception {
        var pinned = region(cluster).region();
        int to = (leader(cluster) + 1) % TestCluster.DATANODES;
        pin(cluster, "&peer_ids=" + to);
        var page = browser.open(cluster.frontendHttp(), "cluster");
        var tile = page.locator("[data-region='%s']".formatted(pinned));
        pointAt(page, tile);
        tile.click();
        awaitText(page.locator("aside"), "why it stays");
        page.locator(".run-plan button").click();
        awaitText(page.locator(".balance"), "started");
        await("the balancer moves the region")
                .until(() ->
                        new Admin(cluster)
                                .procedures().stream()
                                        .filter(each ->
                                                each.path("kind")
                                                        .asString()
                                                        .equals("region_balancing"))
                                        .anyMatch(each ->
                                                each.path("region_id").asString().equals(pinned)));
        pin(cluster, "");
        browser.finish(page, "balance");
    }

    private static void pin(TestCluster cluster, String peers) {
        var url = "http://" + cluster.frontendHttp() + "/admin/balance/pin?table=shown" + peers;
        await("the table is pinned")
                .until(() -> cluster.calls().post(url, "", Map.of()).isSuccess());
    }

    @Test
    void barOfADatanodeIsAsLongAsWhatClientsWriteThere(TestCluster cluster) {
        var page = browser.open(cluster.frontendHttp(), "cluster");
        var load = page.locator("[data-peer='%d'] .load b".formatted(leader(cluster)));
        // Playwright belongs to the thread that has started it.
        await("the datanode has a load")
                .pollInSameThread()
                .atMost(MOVE_TIMEOUT)
                .until(() -> {
                    cluster.sql("INSERT INTO shown VALUES ('a', now(), 1), ('b', now(), 2)");
                    return load.allInnerTexts().stream().anyMatch(rows -> !rows.equals("0"));
                });
        browser.finish(page, "load");
    }

    private static void write(Page page, String sql) {
        ConsoleBrowser.labelled(page, "SQL").click();
        page.keyboard().press("Control+a");
        page.keyboard().insertText(sql);
        page.keyboard().press("Control+Enter");
    }

    @Test
    void queryShowsExactRowsAndTheLineOfAnError(TestCluster cluster) {
        var page = browser.open(cluster.frontendHttp(), "query");
        write(page, "SELECT * FROM shown ORDER BY ts");
        assertThat(page.locator(".grid .row")).hasCount(2);
        assertThat(page.locator(".grid .row").first())
                .containsText(Pattern.compile("a.*2026-01-01 00:00:00.000.*9007199254740993"));
        assertThat(page.locator(".plot canvas")).isVisible();
        browser.finish(page, "query");

        var promql = browser.open(cluster.frontendHttp(), "query");
        ConsoleBrowser.labelled(promql, "Language").selectOption("3600");
        write(promql, "label_replace(vector(time() % 600), 'line', 'saw', '', '')");
        assertThat(
                        promql.getByRole(AriaRole.STATUS)
                                .filter(new Locator.FilterOptions().setHasText("121 rows")))
                .isVisible();
        assertThat(promql.locator(".plot canvas")).isVisible();
        browser.finish(promql, "query-promql");

        var second = browser.open(cluster.frontendHttp(), "query");
        write(second, "SELECT *\nFROM shown\nWHERE nothing = 1");
        assertThat(second.getByRole(AriaRole.ALERT)).containsText("nothing");
        assertThat(second.locator(".cm-lintRange-error")).isVisible();
        browser.finish(second, "query-error");
    }

    @Test
    void moveIsFoundAndMovedBack(TestCluster cluster) {
        int from = leader(cluster);
        int to = (from + 1) % TestCluster.DATANODES;
        var admin = new Admin(cluster);
        var id = admin.migrate(region(cluster).region(), from, to, "console-moves").orElseThrow();
        admin.awaitEnd(id);
        var page = browser.open(cluster.frontendHttp(), "moves");
        page.locator("[data-move='%s']".formatted(id)).click();
        awaitText(page.locator(".details"), "the same");
        page.getByText("Move back to datanode " + from).click();
        awaitLeader(cluster, from);
        browser.finish(page, "moves");
    }

    /// The metasrv shows the same, in case no frontend works.
    @Test
    void nodesAreListedByFrontendsAndMetasrvs(TestCluster cluster) {
        for (var node : new String[] {cluster.frontendHttp(), cluster.metasrvHttp().getFirst()}) {
            var page = browser.open(node, "nodes");
            assertThat(page.locator("section").first().locator("tbody tr"))
                    .hasCount(TestCluster.DATANODES);
            assertThat(page.locator("section").last().getByText("leader")).hasCount(1);
            browser.finish(page, "nodes");
        }
    }

    @Test
    void datanodeIsDrainedAndLeadsAgain(TestCluster cluster) {
        int peer = leader(cluster);
        var page = browser.open(cluster.frontendHttp(), "nodes");
        var node = page.locator("[data-node='%d']".formatted(peer));
        node.getByText("Drain", new Locator.GetByTextOptions().setExact(true)).click();
        awaitText(node, "safe to stop");
        await("another datanode leads").until(() -> leader(cluster) != peer);
        browser.finish(page, "drained");

        var second = browser.open(cluster.frontendHttp(), "nodes");
        second.locator("[data-node='%d']".formatted(peer)).getByText("Undrain").click();
        awaitLeader(cluster, peer);
        browser.finish(second, "undrained");
    }

    @Test
    void everyPageSaysWhoWorksOnTheCluster(TestCluster cluster) {
        var page = browser.open(cluster.frontendHttp(), "nodes");
        page.getByLabel("Who").fill("ann");
        page.getByLabel("Reason").fill("new kernel");
        page.getByText("Begin maintenance").click();
        for (var name : new String[] {"cluster", "query", "moves", "charts", "records", "nodes"}) {
            page.navigate("http://" + cluster.frontendHttp() + "/#" + name);
            awaitText(page.locator(".maintenance"), "by ann, for 60 min more: new kernel");
        }
        page.getByText("End", new Page.GetByTextOptions().setExact(true)).click();
        assertThat(page.locator(".maintenance")).hasCount(0);
        browser.finish(page, "maintenance");
    }

    @Test
    void chartsShowTheLastHour(TestCluster cluster) {
        var page = browser.open(cluster.frontendHttp(), "charts");
        awaitText(page.locator("main"), "Not yet in files");
        assertThat(page.locator(".plot canvas").first()).isVisible();
        page.getByText("week", new Page.GetByTextOptions().setExact(true)).click();
        awaitText(page.locator("main"), "start a frontend with frontend.metrics.interval");
        page.getByText("hour", new Page.GetByTextOptions().setExact(true)).click();
        awaitText(page.locator("main"), "Not yet in files");
        browser.finish(page, "charts");
    }
}
