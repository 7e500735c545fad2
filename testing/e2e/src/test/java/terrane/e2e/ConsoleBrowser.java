package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Opens the console in Chromium. Fails when the browser reports an error, such as one that breaks
/// the security policy.
final class ConsoleBrowser implements AutoCloseable {
    /// Debian's; `bin/verify` installs it. Playwright would download one of its own.
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");

    /// For people to look at. Nothing compares them.
    private static final Path SCREENSHOTS = Path.of("target", "console");

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> errors = new ArrayList<>();

    /// @param arguments more of them for Chromium
    ConsoleBrowser(String... arguments) {
        assertThat(Files.isExecutable(CHROMIUM))
                .as("%s is missing: apt-get install chromium", CHROMIUM)
                .isTrue();
        var all = new ArrayList<>(List.of(arguments));
        all.add("--no-sandbox"); // Chromium's own sandbox does not work as root
        playwright =
                Playwright.create(
                        new Playwright.CreateOptions()
                                .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser =
                playwright
                        .chromium()
                        .launch(
                                new BrowserType.LaunchOptions()
                                        .setExecutablePath(CHROMIUM)
                                        .setArgs(all));
    }

    /// @param node `host:port` of a frontend or a metasrv
    /// @param name of the page, as in its address
    Page open(String node, String name) {
        var page = browser.newContext().newPage();
        page.onPageError(error -> errors.add(name + ": " + error));
        page.onConsoleMessage(message -> {
            // The browser reports every refused request too, and tests provoke some.
            if (message.type().equals("error") && !message.text().startsWith("Failed to load")) {
                errors.add(name + ": " + message.text());
            }
        });
        page.navigate("http://" + node + "/#" + name);
        return page;
    }

    /// Matches the whole label: the names of other tests' tables are in labels too.
    static Locator labelled(Page page, String label) {
        return page.getByLabel(label, new Page.GetByLabelOptions().setExact(true));
    }

    /// Saves how the page looks at the end of its test.
    void finish(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions().setPath(SCREENSHOTS.resolve(name + ".png")));
        page.context().close();
        assertThat(errors).isEmpty();
    }

    @Override
    public void close() {
        playwright.close();
    }
}
