package terrane.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.FilePayload;
import com.microsoft.playwright.options.SelectOption;

import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;

import java.nio.charset.StandardCharsets;

/// What the console shows to whom, as soon as a cluster has users.
class ConsoleLoginE2E {
    private static void logIn(Page page, String user, String password) {
        page.getByLabel("User").fill(user);
        page.getByLabel("Password").fill(password);
        page.keyboard().press("Enter");
    }

    private static void run(Page page, String sql) {
        ConsoleBrowser.labelled(page, "SQL").click();
        page.keyboard().press("Control+a");
        page.keyboard().insertText(sql);
        page.keyboard().press("Control+Enter");
    }

    private static void createUser(Page page, String user, String password) {
        page.getByLabel("User").fill(user);
        page.getByLabel("Password").fill(password);
        page.getByText("Create user").click();
    }

    /// Metasrvs show the cluster when no frontend works, also those that do not lead.
    private static void logOutOfAMetasrv(UpProcess cluster, ConsoleBrowser browser) {
        for (int id = 0; id < 3; id++) {
            var page = browser.open(cluster.address(3002 + 10 * id), "cluster");
            logIn(page, "admin", "first-of-all");
            assertThat(page.locator(".tile")).hasCount(1);
            page.getByText("Log out").click();
            assertThat(page.getByLabel("Password")).isVisible();
            page.reload();
            assertThat(page.getByLabel("Password")).isVisible();
            browser.finish(page, "logged-out");
        }
    }

    @Test
    void operatorsSeeTheClusterAndReadersTheirTables() throws Exception {
        try (var cluster =
                        UpProcess.start(TestCluster.emptyFolder("console-login").resolve("data"));
                var browser = new ConsoleBrowser()) {
            cluster.sql("CREATE TABLE shown (ts TIMESTAMP(3) TIME INDEX, used BIGINT)");
            cluster.sql("INSERT INTO shown VALUES ('2026-01-01', 1)");
            var first = browser.open(cluster.frontend(), "users");
            createUser(first, "admin", "first-of-all");
            assertThat(first.locator("[data-user=admin]")).containsText("you");
            browser.finish(first, "first-user");

            var page = browser.open(cluster.frontend(), "cluster");
            logIn(page, "admin", "wrong");
            assertThat(page.locator(".note.bad")).containsText("password is wrong");
            logIn(page, "admin", "first-of-all");
            assertThat(page.locator(".tile")).hasCount(1);
            page.reload();
            assertThat(page.locator(".tile")).hasCount(1);

            page.navigate("http://" + cluster.frontend() + "/#users");
            createUser(page, "ann", "reads-only");
            var ann = page.locator("[data-user=ann]");
            ann.getByLabel("On", new Locator.GetByLabelOptions().setExact(true))
                    .selectOption(new SelectOption().setLabel("shown"));
            ann.getByText("Grant").click();
            assertThat(ann).containsText("READ on TABLE shown");
            browser.finish(page, "login");
            logOutOfAMetasrv(cluster, browser);

            var reader = browser.open(cluster.frontend(), "cluster");
            logIn(reader, "ann", "reads-only");
            assertThat(reader.locator("main")).containsText("ann needs the privilege OPERATE");
            reader.navigate("http://" + cluster.frontend() + "/#query");
            run(reader, "SELECT * FROM shown");
            assertThat(reader.locator(".grid .row")).hasCount(1);
            reader.navigate("http://" + cluster.frontend() + "/#import");
            var file = "ts,used\n2026-01-02,2\n".getBytes(StandardCharsets.UTF_8);
            reader.getByLabel("File").setInputFiles(new FilePayload("shown.csv", "text/csv", file));
            assertThat(reader.locator(".note.bad")).containsText("ann needs the privilege WRITE");
            browser.finish(reader, "reader");
        }
    }
}
