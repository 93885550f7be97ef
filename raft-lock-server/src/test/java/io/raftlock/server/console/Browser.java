package io.raftlock.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.server.Installed;
import io.raftlock.server.Patience;

import org.openqa.selenium.By;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.remote.CommandInfo;
import org.openqa.selenium.remote.HttpCommandExecutor;
import org.openqa.selenium.remote.RemoteExecuteMethod;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.remote.http.HttpClient;
import org.openqa.selenium.remote.http.HttpMethod;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Headless Chromium, which reaches no host but this one. Tests are skipped without it. */
final class Browser implements AutoCloseable {
    static final int DESK = 1280;
    static final int PHONE = 320;

    private static final String DEV_TOOLS = "devTools";
    private static final int MOST_TABS = 50;

    private final ServerProcess process;
    private final RemoteWebDriver driver;

    Browser(Path folder) throws IOException {
        String binary = Installed.program("chromium", "chromium-browser", "google-chrome");
        int port = new LoopbackPorts().next();
        process =
                new ServerProcess(
                        "chromedriver",
                        List.of(Installed.program("chromedriver"), "--port=" + port),
                        folder.resolve("chromedriver.log"));
        process.start();
        try {
            driver = connect("127.0.0.1:" + port, binary);
        } catch (RuntimeException failure) {
            process.close();
            throw failure;
        }
        devTools(
                "Page.addScriptToEvaluateOnNewDocument",
                Map.of(
                        "source",
                        """
                window.problems = [];
                addEventListener('error', (event) => problems.push(event.message));
                addEventListener('unhandledrejection', (event) => problems.push(event.reason.stack));
                addEventListener('securitypolicyviolation', (event) => problems.push(event.violatedDirective));
                """));
    }

    private static RemoteWebDriver connect(String address, String binary) throws IOException {
        Await.until(
                "chromedriver listens",
                Patience.LONG,
                () -> AdminPage.read(address, "/status").isPresent());
        List<String> flags =
                new ArrayList<>(
                        List.of(
                                "--headless",
                                "--disable-gpu",
                                "--disable-quic",
                                "--disable-dev-shm-usage",
                                "--hide-scrollbars",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--no-proxy-server",
                                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"));
        if (System.getProperty("user.name").equals("root")) {
            flags.add("--no-sandbox");
        }
        CommandInfo devTools =
                new CommandInfo("/session/:sessionId/goog/cdp/execute", HttpMethod.POST);
        URL url = URI.create("http://" + address).toURL();
        return new RemoteWebDriver(
                new HttpCommandExecutor(
                        HttpClient.Factory.createDefault().createClient(url),
                        Map.of(DEV_TOOLS, devTools),
                        url),
                new ImmutableCapabilities(
                        "goog:chromeOptions", Map.of("binary", binary, "args", flags)));
    }

    private void devTools(String command, Map<String, ?> parameters) {
        new RemoteExecuteMethod(driver)
                .execute(DEV_TOOLS, Map.of("cmd", command, "params", parameters));
    }

    void resize(int width, int height) {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Prefers "light" or "dark". */
    void prefer(String scheme) {
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** The authority of a test is unknown to the browser. */
    void acceptAnyCertificate() {
        devTools("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
    }

    /** An empty name restores the machine's zone. */
    void useTimeZone(String name) {
        devTools("Emulation.setTimezoneOverride", Map.of("timezoneId", name));
    }

    void open(String url) {
        driver.get(url);
    }

    /** Goes to another page of the console, and waits until it shows these texts. */
    void go(String page, String... texts) {
        driver.executeAsyncScript(
                """
                const [hash, done] = arguments;
                if (location.hash === hash) done();
                addEventListener('hashchange', () => done(), { once: true });
                location.hash = hash;
                """,
                "#/" + page);
        await("#view", texts);
    }

    /** Answers requests for the path in place of the node, until the console is opened again. */
    void answer(String path, String json) {
        driver.executeScript(
                """
                const [path, json] = arguments;
                const real = fetch;
                window.fetch = async (url, options) => url.includes(path) ? new Response(json) : real(url, options);
                """,
                path,
                json);
    }

    /** An empty user stands for the admin secret. */
    void signIn(String user, String secret) {
        click("#account");
        type(user, Keys.TAB, secret, Keys.ENTER);
    }

    void click(String selector) {
        await(selector);
        driver.findElement(By.cssSelector(selector)).click();
    }

    void type(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    void tabTo(String text) {
        for (int tabs = 0; tabs < MOST_TABS && !focused().equals(text); tabs++) {
            type(Keys.TAB);
        }
        assertThat(focused()).isEqualTo(text);
    }

    String focused() {
        return (String) driver.executeScript("return document.activeElement.textContent");
    }

    List<String> texts(String selector) {
        return strings(
                "return [...document.querySelectorAll(arguments[0])].map((each) => each.textContent)",
                selector);
    }

    /** Waits until there are such elements, and they have these texts in this order. */
    void await(String selector, String... texts) {
        Pattern wanted =
                Pattern.compile(
                        String.join(".*", Stream.of(texts).map(Pattern::quote).toList()),
                        Pattern.DOTALL);
        try {
            Await.until(
                    selector + " shows " + List.of(texts),
                    Patience.LONG,
                    () -> {
                        List<String> found = texts(selector);
                        return !found.isEmpty() && wanted.matcher(String.join("\n", found)).find();
                    });
        } catch (RuntimeException | AssertionError late) {
            throw new AssertionError(
                    late.getMessage()
                            + ", but the page has "
                            + texts("main, dialog[open]")
                            + problems(),
                    late);
        }
    }

    /** Returns the errors of scripts, and what the content security policy has blocked. */
    List<String> problems() {
        return strings("return problems");
    }

    /** Checks that the page fits a phone and a desk, and has no barriers in dark or light. */
    void checkLooks() throws IOException {
        for (int width : List.of(PHONE, DESK)) {
            resize(width, 900);
            prefer(width == PHONE ? "dark" : "light");
            assertThat(contentWidth()).isEqualTo(width);
            assertThat(barriers()).isEmpty();
        }
    }

    /** Returns what axe objects to. */
    private List<String> barriers() throws IOException {
        if (Boolean.TRUE.equals(driver.executeScript("return !window.axe"))) {
            try (InputStream axe = Browser.class.getResourceAsStream("/axe.min.js")) {
                devTools(
                        "Runtime.evaluate",
                        Map.of(
                                "expression",
                                new String(axe.readAllBytes(), StandardCharsets.UTF_8)));
            }
        }
        return strings(
                """
                return axe.run({ preload: false, resultTypes: ['violations'] }).then(({ violations }) =>
                    violations.flatMap(({ nodes }) => nodes.map((node) => node.html + node.failureSummary)));
                """);
    }

    /** Whether the wait graph is neither scaled down nor cut off. */
    boolean isDrawingAtFullSize() {
        return (Boolean)
                driver.executeScript(
                        """
                        const drawing = document.querySelector('.drawing > svg');
                        const { x, width } = drawing.getBBox();
                        return drawing.clientWidth === drawing.viewBox.baseVal.width && x + width <= drawing.clientWidth;
                        """);
    }

    List<Double> widths(String selector) {
        return strings(
                        "return [...document.querySelectorAll(arguments[0])].map((each) => each.getBoundingClientRect().width)",
                        selector)
                .stream()
                .map(Double::valueOf)
                .toList();
    }

    long contentWidth() {
        return (Long) driver.executeScript("return document.documentElement.scrollWidth");
    }

    /** Saves a picture of the whole page. */
    void capture(int width, Path file) throws IOException {
        resize(width, 500);
        resize(
                width,
                ((Long) driver.executeScript("return document.documentElement.scrollHeight"))
                        .intValue());
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    private List<String> strings(String script, Object... arguments) {
        return ((List<?>) driver.executeScript(script, arguments))
                .stream().map(String::valueOf).toList();
    }

    @Override
    public void close() {
        try (process) {
            driver.quit();
        }
    }
}
