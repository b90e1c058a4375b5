package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.terminal.ClusterCommands;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("node")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QuotaTest {
    private static final String JOB = "jobs: {job: {command: [id], overlap: allow, timeout: 1m}}";
    private static final String WRITE_20_MIB = "head -c 20M /dev/zero >";

    @AutoClose
    private final AppCluster app = new AppCluster("", "deploy: {run-lease: 20s}", "eu");

    private final ClusterCommands commands = app.commands;

    @AfterEach
    void deleteApplication() {
        freeTheDisk();
        commands.run("app delete shop --purge --yes");
    }

    /** The node looks at its disk once a second, and drops the output of processes until it has. */
    private void freeTheDisk() {
        app.cluster.setFreeDisk(0, 1);
        Await.until(
                "the node to see the free space",
                () -> !app.cluster.node(0).diskAlarm().wasNearReserve());
    }

    private String fails(String script) {
        return commands.fails(List.of("app", "run", "shop", "job", "--", script));
    }

    /** The folder that a process has as $TMPDIR is within one of these. */
    private static List<Path> temporaryFilesOfChildren() {
        return Stream.of(new File(System.getProperty("java.io.tmpdir"))
                        .listFiles((_, name) -> name.startsWith("meridian-child-")))
                .flatMap(folder -> Machine.disk().walk(folder.toPath()).stream())
                .toList();
    }

    private void start(String script) {
        commands.pipe("", "app", "run", "shop", "job", "--no-wait", "--", script);
    }

    @Test
    void a_process_is_killed_when_its_temporary_files_exceed_the_quota_and_they_are_deleted() {
        app.deploy("one", "quota: {temporary-files: 32MiB}", JOB);

        String output = fails("cd $TMPDIR; touch quota-marker; " + WRITE_20_MIB + "a; exec 5<a; rm a; " + WRITE_20_MIB
                + "b; sleep 600");

        assertThat(output).contains("its application's files exceeded quota.temporary-files (32 MiB)");
        assertThat(temporaryFilesOfChildren()).noneMatch(file -> file.endsWith("quota-marker"));
        assertThat(fails("head -c 40M /dev/zero >$TMPDIR/a")).containsAnyOf("File size limit", "quota.temporary-files");
    }

    @Test
    void temporary_files_and_builds_stay_out_of_the_disk_reserve() {
        app.deploy("one", JOB);
        start(WRITE_20_MIB + "$TMPDIR/a; echo written; sleep 600");
        start("echo quiet; sleep 600");
        // The node cannot tell this from a process that keeps a deleted file, for example by mapping it.
        start("touch $TMPDIR/a; rm $TMPDIR/a; echo hidden; sleep 600");
        commands.until("app logs shop", "(?s)(?=.*written)(?=.*quiet)(?=.*hidden)");

        // The reserve is a tenth, so the node itself still has room.
        app.cluster.setFreeDisk(0, 0.12);

        commands.until("app runs shop", "job-1 .* failed .* a disk that is nearly full");
        commands.until("app runs shop", "job-3 .* failed .* a disk that is nearly full");
        assertThat(commands.done("app runs shop")).containsPattern("job-2 .* running");
        assertThat(app.cluster.node(0).diskAlarm().refusal()).isEmpty();
        assertThat(app.failToDeploy("one", "jobs: {job: {build: web, command: [id]}}"))
                .contains("The disk of n1 is too full");

        Await.until("the node to see the full disk", app.cluster.node(0).diskAlarm()::wasNearReserve);
        assertThat(commands.done("app run shop job -- echo lost")).doesNotContain("lost");
        freeTheDisk();
        start("echo again");
        commands.until("app logs shop", "(?s)lines were dropped, because the disk was nearly full.*again");
    }

    @Test
    void processes_without_a_limit_of_their_own_share_the_memory_of_the_quota() {
        app.deploy("one", "quota: {memory: 200MiB}", JOB);
        String script =
                "node -e 'const held = Buffer.alloc(%d << 20, 1); console.log(\"holds\"); setInterval(() => held.length, 1000)'";
        start(script.formatted(80));
        commands.until("app logs shop", "holds");

        assertThat(fails(script.formatted(130))).contains("its application exceeded quota.memory (200 MiB)");
        assertThat(commands.done("app runs shop")).containsPattern("job-1 .* running");
    }

    @Test
    void a_release_that_exceeds_the_quota_is_refused_and_further_runs_wait() {
        String service = "services: {worker: {command: [sleep, 600], health: none, %s}}";
        assertThat(app.failToDeploy("one", service.formatted("memory: 300MiB")))
                .contains("the further instance that a rollout starts", "quota.memory");
        assertThat(app.failToDeploy("one", service.formatted("instances: {min: 20}")))
                .contains("quota.instances");

        app.deploy("one", JOB);
        commands.done("app quota set shop --instances 1");
        start("sleep 600");
        start("echo second");
        commands.until("app runs shop", "job-1 .* running");
        assertThat(commands.done("app runs shop")).containsPattern("job-2 .* pending");

        commands.done("app quota set shop --instances 2");
        commands.until("app runs shop", "job-2 .* succeeded");
    }

    @Test
    @Tag("long")
    void a_rollout_says_so_when_runs_have_taken_the_quota() {
        app.deploy("one", "quota: {instances: 2}", JOB);
        start("sleep 600");
        start("sleep 600");
        commands.until("app runs shop", "(?s) running.* running");

        commands.done("apply --no-wait "
                + app.file("quota: {instances: 2}", "services: {worker: {command: [sleep, 600], health: none}}"));

        commands.until("app show shop", "starting one instance of worker in eu, but no node .* quota");
        commands.done("app rollback shop");
    }

    @Test
    void the_oldest_unused_builds_make_room_for_a_new_one_within_the_quota() {
        String[] sections = {"quota: {builds: 2500KiB}", "jobs: {job: {build: web, command: [id]}}"};
        for (String letter : List.of("a", "b", "c")) {
            app.deploy(letter.repeat(1 << 20), sections);
        }

        assertThat(commands.fails("app rollback shop --to 1")).contains("has expired");
        commands.done("app rollback shop --to 2");
        assertThat(app.failToDeploy("d".repeat(2 << 20), sections)).contains("exceeds quota.builds");
    }

    @Test
    void a_build_of_many_empty_files_counts_with_its_size_on_a_disk() throws IOException {
        app.deploy("one", "quota: {builds: 1MiB}");
        for (int i = 0; i < 300; i++) {
            Files.createFile(app.cluster.home().resolve("web/empty-" + i));
        }

        assertThat(app.failToDeploy("one", "quota: {builds: 1MiB}", "jobs: {job: {build: web, command: [id]}}"))
                .contains("exceeds quota.builds");
        Machine.disk().delete(app.cluster.home().resolve("web"));
    }
}
