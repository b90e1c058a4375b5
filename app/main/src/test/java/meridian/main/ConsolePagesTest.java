package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.command.ExitCode;
import meridian.command.HttpJson;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the console of a real cluster in a real browser. {@code -Dmeridian.pictures=FOLDER} saves the guide's
 * screenshots there.
 */
@Tag("process")
@Timeout(300)
class ConsolePagesTest {
    private static final String MARKUP = "<img src=x onerror=\"document.title='broken'\"><b>bold";

    private final Terminal terminal = new Terminal(Components.ALL);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path home;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Set before each test.
    private TestCluster cluster;

    @SuppressWarnings("NullAway.Init") // As above, before each test.
    private Browser browser;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        if (ConsolePagesTest.class.getResource("/META-INF/console/index.html") == null) {
            abandon("this build has no console: it was made with -DskipConsole");
        }
        Optional<Path> chromium = Browser.find();
        if (chromium.isEmpty()) {
            abandon("there is no Chromium here (on Debian: apt install chromium)");
        }
        cluster = TestCluster.inRegions("eu", "us", "ap")
                .with(Components.ALL)
                .settings(
                        "edge: {key: gateway, folders: '%s', default-listener: '127.0.0.1:0'}\nflow: {workers: '%s'}\nautoscale: {process: {enabled: true}}"
                                .formatted(
                                        System.getProperty("java.io.tmpdir"),
                                        Path.of("../../target/builds/current/workers")
                                                .toAbsolutePath()))
                .start();
        browser = new Browser(chromium.orElseThrow(), Files.createDirectory(home.resolve("chromium")));
        browser.size(1280, 950);
    }

    /** A test that is skipped everywhere tests nothing. */
    private static void abandon(String reason) {
        if (System.getenv("CI") != null) {
            fail(reason);
        }
        abort(reason);
    }

    @AfterEach
    void stop() {
        // Null if the test was skipped.
        Optional.ofNullable(browser).ifPresent(Browser::close);
    }

    private void open(String page) {
        browser.open("http://127.0.0.1:" + cluster.port(0, "metrics") + "/console/#/" + page);
    }

    private String command(String... words) {
        terminal.clear();
        assertThat(terminal.execute(cluster.home(), words)).as(terminal::err).isEqualTo(ExitCode.OK);
        return terminal.out();
    }

    private void keep(String name) throws IOException {
        String folder = System.getProperty("meridian.pictures");
        if (folder != null) {
            Files.write(Files.createDirectories(Path.of(folder)).resolve(name + ".png"), browser.picture());
        }
    }

    @Test
    void operators_see_the_cluster_change_and_change_its_keys() throws IOException, InterruptedException {
        browser.open("http://127.0.0.1:" + cluster.port(0, "metrics") + "/");
        browser.awaitText("3 of 3 up");
        assertThat(browser.evaluate("document.body.innerText").asText())
                .as("only the pages of this node's components")
                .contains("Coordination")
                .doesNotContain("Greetings");

        writesAKey();
        followsWhatOthersWrite();
        showsMarkupAsItIs();
        purgesTheCache();
        everyPageOpens();
        accessPageGrantsTheRootRole();
        showsAFailingCheck();
        open("flow");
        browser.awaitText("No pipelines yet");
        open("autoscale");
        browser.awaitText("No targets yet");
        uploadsAFile();
        assertThat(browser.complaints()).isEmpty();

        cluster.stop(2);
        open("");
        browser.awaitText("2 of 3 up");
        browser.awaitText("down since");
        browser.await("document.querySelector('.trace')");
        keep("overview");
        open("regions");
        browser.await("document.querySelector('table.mx')?.innerText.includes('stopped')");
        browser.awaitText("writes need 2 of 3 voters, with 1 left");
        keep("regions");
    }

    @Test
    void the_console_opens_on_applications_and_shows_each() throws IOException, InterruptedException {
        Path file = Files.writeString(cluster.home().resolve("notes.app"), """
                name: notes
                buckets: {attachments: }
                services:
                  web:
                    command: [node, -e, "console.log('Listening.'); http.createServer((_, r) => r.end()).listen(process.env.PORT)"]
                    route: notes.example.org
                    watch: 0s
                jobs:
                  digest: {command: [echo, Sent 3 digests.], schedule: 0 7 * * *, timezone: Europe/Paris}
                """);
        command("apply", file.toString());
        command("app", "run", "notes", "digest");

        browser.open("http://127.0.0.1:" + cluster.port(0, "metrics") + "/");
        browser.awaitText("1 of 1 application healthy");
        open("apps?name=notes");
        for (String text : List.of(
                "notes is healthy, at release 1",
                "attachments",
                "Europe/Paris",
                "Sent 3 digests.",
                "requests per second")) {
            browser.awaitText(text);
        }

        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void analysts_browse_data_and_put_a_query_on_a_dashboard_that_refreshes() throws InterruptedException {
        command("cache", "set", "cart:1", "x");
        open("cache?show=keys");
        browser.awaitText("cart:1");

        command("kafka", "topic", "create", "sales");
        open("kafka?topic=sales");
        browser.press("Live tail");
        sell("Bern");
        browser.awaitText("Bern");

        open("query");
        browser.type("SQL", "from sal");
        browser.await("document.querySelector('[role=option]')?.innerText.includes('topic://sales')");
        browser.type("SQL", "from 'topic://sales' select city, am");
        browser.await("document.querySelector('[role=option]')?.innerText.includes('amount')");
        browser.evaluate("document.querySelector('[role=option]').click()");
        browser.press("Bar");
        browser.press("Run");
        browser.awaitText("1 row in");
        browser.type("Name", "cities");
        browser.press("Save");
        browser.awaitText("Saved \"cities\"");

        open("query?show=dashboards");
        browser.awaitText("New dashboard");
        browser.press("cities");
        browser.type("Refresh in seconds", "1");
        browser.type("Name", "sales");
        browser.press("Save");
        browser.await("document.querySelectorAll('.chart rect').length === 1");
        sell("Oslo");
        browser.await("document.querySelectorAll('.chart rect').length === 2");
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void chinese_names_and_texts_are_shown_as_they_are() throws IOException, InterruptedException {
        command("kv", "put", "配置/问候语", "你好，世界");
        open("keys?prefix=配置/");
        browser.press("问候语");
        browser.awaitText("你好，世界");
        keep("chinese-keys");

        command("cache", "set", "购物车:李雷", "茶壶");
        open("cache?show=keys");
        browser.awaitText("购物车:李雷");

        command("files", "mb", "s3://box");
        command("files", "cp", Files.writeString(home.resolve("a"), "内容").toString(), "s3://box/发票/一月.txt");
        open("files?path=box/发票/");
        browser.awaitText("一月.txt");

        command("kafka", "topic", "create", "sales");
        sell("北京");
        open("kafka?topic=sales");
        browser.awaitText("北京");

        Path file = Files.writeString(
                cluster.home().resolve("notes.app"),
                "{name: notes, jobs: {digest: {command: [printf, '\\345\\256\\214\\346\\210\\220\\n']}}}");
        command("apply", file.toString());
        assertThat(command("app", "run", "notes", "digest")).contains("完成");
        open("apps?name=notes");
        browser.awaitText("完成");
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void a_login_survives_a_reload_and_ends_with_the_logout() throws InterruptedException {
        new ClusterCommands(cluster).enableAccessControl();
        open("");
        browser.await("document.querySelector('form [name=password]')");
        browser.evaluate("""
                const form = document.querySelector('form');
                form.user.value = 'root';
                form.password.value = 'secret';
                form.requestSubmit()""");
        browser.awaitText("3 of 3 up");
        assertThat(browser.evaluate("document.cookie").asText()).isEmpty();

        // Like a new tab, the reloaded page has only the cookies and the local storage.
        browser.evaluate("sessionStorage.clear(); window.isOld = true; location.reload()");
        browser.await("!window.isOld && document.body?.innerText.includes('3 of 3 up')");
        browser.evaluate("fetch('/api/v1/users').then((response) => (window.withCookie = response.status)); 0");
        browser.await("window.withCookie === 401");
        cluster.stop(2);
        browser.awaitText("2 of 3 up");

        browser.press("sign out");
        browser.awaitText("Log in as one of the cluster's users.");
    }

    private void sell(String city) {
        terminal.type("{\"city\": \"" + city + "\", \"amount\": 3}\n");
        command("kafka", "topic", "produce", "sales");
    }

    private void writesAKey() throws InterruptedException {
        command("kv", "put", "config/currencies.json", "{\"EUR\": 2, \"JPY\": 0}");
        command("kv", "put", "config/features/search", "on");
        open("keys");
        browser.press("New key");
        browser.type("Name", "config/limits.yaml");
        browser.type("Value", "daily: 5000\nsingle: 2500\nreview-above: 1000\n");
        browser.press("Save…");
        browser.awaitText("Write config/limits.yaml?");
        browser.press("Write");
        browser.awaitText("version 1");
        assertThat(command("kv", "get", "config/limits.yaml")).contains("daily: 5000");
    }

    private void followsWhatOthersWrite() throws IOException, InterruptedException {
        terminal.type("daily: 7500\nsingle: 2500\nreview-above: 1000\n");
        command("kv", "put", "config/limits.yaml", "-");
        browser.awaitText("version 2");
        browser.press("Changes");
        browser.awaitText("1 line added, 1 removed");
        // The toast disappears by itself, on a busy machine before this line.
        browser.await("!document.querySelector('.toast')");
        keep("keys");
    }

    private void showsMarkupAsItIs() throws InterruptedException {
        command("kv", "put", "config/" + MARKUP, MARKUP);
        open("keys?prefix=config/");
        browser.awaitText(MARKUP);
        assertThat(browser.evaluate("document.querySelectorAll('main img').length")
                        .asInt())
                .isZero();
        assertThat(browser.evaluate("document.title").asText()).doesNotContain("broken");
    }

    private void purgesTheCache() throws IOException, InterruptedException {
        Path site = Files.createDirectories(home.resolve("site"));
        List<String> files = List.of("index.html", "app.js", "logo.svg");
        for (String file : files) {
            Files.writeString(site.resolve(file), file.repeat(3_000));
        }
        command("kv", "put", "gateway", """
                listeners: {web: {address: '127.0.0.1:0'}}
                routes: [{name: site, files: {folder: '%s', cache-control: max-age=3600}, cache: true}]
                """.formatted(site));
        for (int node = 0; node < 3; node++) {
            String api = "http://127.0.0.1:" + cluster.port(node, "metrics") + "/api/edge/";
            JsonNode status = Await.await(
                            "the gateway",
                            () -> HttpJson.get(api + "status", Duration.ofMinutes(1)),
                            Optional::isPresent)
                    .orElseThrow();
            Await.await(false, () -> command("edge", "cached", "site/").matches("(?s).*(no route|bypassed).*"));
            for (int i = 0; i < 10 * (node + 1); i++) {
                URI.create("http://127.0.0.1:" + status.at("/listeners/web") + "/" + files.get(i * i % 7 % 3))
                        .toURL()
                        .openStream()
                        .close();
            }
        }
        open("edge");
        browser.awaitText("Top objects");
        browser.press("Prefix");
        browser.type("What to purge", "127.0.0.1/app");
        keep("edge");
        browser.press("Purge…");
        browser.press("Purge");
        browser.awaitText("Purged 3 responses on 3 nodes");
    }

    private void showsAFailingCheck() throws IOException, InterruptedException {
        open("registry");
        browser.awaitText("No services yet");
        command("service", "register", "web", "--port=" + cluster.port(0, "metrics"), "--http=/health", "--tag=v2");
        command("service", "register", "web", "--port=1", "--tcp", "--region=us");
        open("registry?service=web");
        browser.awaitText("TCP connect 127.0.0.1:1: connection refused");
        browser.awaitText("1 of 2 instances are healthy");
        keep("registry");
        command("service", "deregister", "web", "--all");
    }

    private void uploadsAFile() throws IOException, InterruptedException {
        command("files", "mb", "s3://box");
        open("files?path=box/");
        browser.awaitText("Upload…");
        keep("files");
        browser.evaluate("""
                const chosen = new DataTransfer(), input = document.querySelector('input[type=file]');
                chosen.items.add(new File(['grüße'.repeat(20000)], 'a.txt'));
                input.files = chosen.files;
                input.dispatchEvent(new Event('change'))""");
        browser.awaitText("Share for an hour");
        command("files", "cp", "s3://box/a.txt", home.toString());
        assertThat(Files.readString(home.resolve("a.txt"))).isEqualTo("grüße".repeat(20_000));
    }

    private void accessPageGrantsTheRootRole() throws InterruptedException {
        open("access");
        browser.await("/user create root.*user grant root root.*access on/s.test(document.body.innerText)");
    }

    private void everyPageOpens() throws InterruptedException {
        for (String page : List.of(
                "Regions", "Time", "Access", "Audit", "Configuration", "Coordination", "Cache", "Files", "Telemetry")) {
            open(page.toLowerCase(Locale.ROOT));
            browser.await("document.querySelector('h1').innerText === '" + page + "'"
                    + " && document.querySelector('main .answer, main tbody tr, main .empty')");
            assertThat(browser.evaluate("document.querySelectorAll('.notice.bad').length")
                            .asInt())
                    .as(page)
                    .isZero();
        }
    }
}
