package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.List;
import meridian.base.Machine;
import meridian.component.Quarantine;
import meridian.terminal.ClusterCommands;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * A node in the test's process cannot crash. So these tests note the files that a node writes while it starts an item,
 * and put them back while it is stopped, as a crash would have left them.
 */
@Tag("node")
@EnabledOnOs(OS.LINUX)
class QuarantineTest {
    private static final String JOB = "jobs: {report: {command: [echo, done], regions: [eu]}}";

    private static Path folderOf(AppCluster app, int node) {
        return app.cluster.dataFolder(node).resolve(Quarantine.NAME);
    }

    /** Returns the name of the file that the first node writes for an item while the work runs. */
    private static Path noteOf(AppCluster app, String item, Runnable work) throws IOException {
        Path folder = Files.createDirectories(folderOf(app, 0));
        try (WatchService watcher = folder.getFileSystem().newWatchService()) {
            WatchKey key = folder.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
            work.run();
            return Await.present(
                    "the note of " + item,
                    Duration.ofSeconds(30),
                    () -> key.pollEvents().stream()
                            .map(event -> (Path) event.context())
                            .filter(name -> URLDecoder.decode(name.toString(), StandardCharsets.UTF_8)
                                    .contains(item))
                            .findFirst());
        }
    }

    private static void crash(AppCluster app, int node, Path note) {
        app.cluster.stop(node);
        Machine.disk().createFolders(folderOf(app, node));
        Machine.disk().create(folderOf(app, node).resolve(note)).close();
        app.cluster.start();
    }

    @Test
    @Tag("long")
    void a_job_that_has_crashed_two_nodes_runs_on_no_other_until_it_is_released() throws IOException {
        try (AppCluster app = new AppCluster("", "", "eu", "us", "us")) {
            ClusterCommands commands = app.commands;
            app.deploy("one", JOB);
            Path note = noteOf(app, "runs/shop.report@1", () -> commands.done("app run shop report"));
            // It forgets that it has survived the job.
            app.cluster.restart(0);

            crash(app, 1, note);
            crash(app, 2, note);

            commands.until("status", "Quarantined: runs/shop.report@1, after crashes of n2 and n3");
            Await.until("n1 knows", () -> app.cluster.node(0).quarantine().contains("runs/shop.report@1"));
            assertThat(commands.fails("app run shop report")).contains("runs/shop.report@1 is quarantined");
            assertThat(commands.done("app show shop")).contains("is quarantined");
            commands.until("doctor", "1 item in quarantine");

            commands.done("quarantine release runs/shop.report@1");
            Await.until("n1 knows", () -> !app.cluster.node(0).quarantine().contains("runs/shop.report@1"));
            assertThat(commands.done("app run shop report")).contains("done");
        }
    }

    @Test
    @Tag("long")
    void a_crash_counts_only_for_its_node_once_another_has_survived_the_item() throws IOException {
        try (AppCluster app = new AppCluster("", "", "eu", "us", "us")) {
            app.deploy("one", JOB);
            Path note = noteOf(app, "runs/shop.report@1", () -> app.commands.done("app run shop report"));

            crash(app, 1, note);
            crash(app, 2, note);

            Await.until(
                    "no node refuses it",
                    () -> app.cluster.runningNodes().stream()
                            .noneMatch(
                                    node -> app.cluster.node(node).quarantine().contains("runs/shop.report@1")));
            for (int run = 0; run < 3; run++) {
                assertThat(app.commands.done("app run shop report")).contains("done");
            }
        }
    }

    @Test
    void a_service_and_routes_that_have_crashed_a_node_twice_are_left_out_and_the_rest_is_served() throws IOException {
        try (AppCluster app = new AppCluster("", "", "eu")) {
            ClusterCommands commands = app.commands;
            String routes =
                    "gateway: {routes: [{match: {path: /own}, answer: {text: own}}], listeners: {own: {address: '127.0.0.1:%d'}}}"
                            .formatted(FreePorts.take(1));
            Path service = noteOf(app, "services/shop.web@1", () -> app.deploy("one", AppCluster.web("")));
            Path fragment = noteOf(app, "gateway/shop@", () -> app.deploy("one", AppCluster.web(""), routes));
            assertThat(app.get("/own")).isEqualTo("own");

            app.cluster.stop(0);
            for (Path note : List.of(service, fragment)) {
                Files.createFile(folderOf(app, 0).resolve(note.toString().replaceFirst("1", "2")));
            }
            app.cluster.start();

            commands.until("app show shop", "services/shop.web@1 is quarantined");
            assertThat(commands.done("app restart shop")).contains("is healthy");
            Await.await("one", () -> app.get("/own"));
            String item = commands.done("quarantine list").replaceFirst("(?s).*(gateway/shop@\\w+).*", "$1");
            commands.done("quarantine release " + item);
            Await.await("own", () -> app.get("/own"));
        }
    }
}
