package meridian.deploy;

import static meridian.deploy.AppCluster.web;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.ApiTokens;
import meridian.base.Machine;
import meridian.component.NodeContext;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the holder of a deploy token can do to the nodes, and what remains of its access once it is revoked. */
@Tag("node")
@Tag("smoke")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeployTokenTest {
    private static final String ROOT = " --user root";

    @AutoClose
    private final AppCluster app;

    private final ClusterCommands commands;
    private final Terminal deployer;
    private String token = "";

    DeployTokenTest(@TempDir Path keys) {
        this.app = new AppCluster("", "deploy: {run-lease: 20s, " + AppCluster.keyIn(keys) + "}", "eu");
        this.commands = app.commands;
        this.deployer = new Terminal(app.cluster.components());
        app.enableAccessControl();
    }

    @AfterEach
    void deleteApplication() {
        commands.run("app delete shop --purge --yes" + ROOT);
    }

    /** Root applies the file, and gives the deployer a token. */
    private void create(String... sections) {
        app.version("one");
        commands.done("apply " + app.file(sections) + ROOT);
        token = commands.done("app token shop" + ROOT).strip();
        deployer.set("MERIDIAN_TOKEN", token);
    }

    /** Returns the exit code, a space and the output. */
    private String run(String input, String... words) {
        deployer.clear();
        deployer.type(input);
        return deployer.execute(app.cluster.home(), words) + " " + deployer.out() + deployer.err();
    }

    private String apply(String... sections) {
        return run("", "apply", app.file(sections).toString());
    }

    private String runJob(String script) {
        return run("", "app", "run", "shop", "job", "--", script);
    }

    @Test
    void variables_that_expand_to_more_than_a_process_can_have_fail_its_run() {
        create();
        run("s".repeat(32_000), "secret", "set", "S", "--app", "shop");

        assertThat(apply("jobs: {job: {command: [id], secrets: [S], env: {B: '" + "$(S)".repeat(2_000) + "'}}}"))
                .startsWith("0 ");
        assertThat(run("", "app", "run", "shop", "job")).contains("the variable B expands to more than 128 KiB");

        apply("jobs: {job: {command: [echo" + ", $(A)".repeat(2_000) + "], env: {A: " + "a".repeat(30_000) + "}}}");
        assertThat(run("", "app", "run", "shop", "job")).contains("its command and variables expand to more than 1");
    }

    @Test
    void a_command_line_cannot_contain_credentials() {
        create("jobs: {job: {command: [id]}}");
        run("a secret", "secret", "set", "S", "--app", "shop");

        assertThat(apply("jobs: {job: {command: [echo, $(B)], secrets: [S], env: {B: 'x$(S)'}}}"))
                .contains("all users of a machine can read a command line", "the variable B");
        assertThat(apply("services: {web: {command: [id], before: [echo, $(AWS_SECRET_ACCESS_KEY)]}}"))
                .contains("all users of a machine can read a command line", "AWS_SECRET_ACCESS_KEY");
        assertThat(runJob("echo $(MERIDIAN_TOKEN)")).contains("all users of a machine can read a command line");
        assertThat(runJob("echo $(REGION) $(AWS_ENDPOINT_URL)")).startsWith("0 eu http://");
    }

    @Test
    void a_difference_is_not_much_longer_than_its_file() {
        create();

        for (int length : new int[] {200, 4_000}) {
            String name = "? " + "A".repeat(length) + " ";
            Path file = app.file("jobs:\n  job:\n    command: [id]\n    env:\n      " + name + "\n      : \""
                    + "\\n".repeat(16_000) + "\"");

            assertThat(run("", "diff", file.toString()).length()).isLessThan(300_000);
        }
    }

    @Test
    void by_default_a_process_cannot_fill_the_disk() {
        create("jobs: {job: {command: [id]}}");

        assertThat(runJob("fallocate -l 1100M $TMPDIR/a || fallocate -n -l 1100M $TMPDIR/a"))
                .doesNotStartWith("0 ");
    }

    private ApiToken tokenOf(String secret) {
        return ApiTokens.find(secret, app.cluster.node(0).access().state())
                .map(Access.Token::content)
                .orElseThrow();
    }

    private boolean isValid(String secret) {
        return app.cluster.node(0).access().userOf(secret).isPresent();
    }

    @Test
    void the_token_of_an_instance_expires_and_is_replaced_when_a_deploy_token_is_revoked() {
        create(web(""));
        app.version("two");
        assertThat(apply(web(""))).startsWith("0 ");
        String leaked = app.get("/env/MERIDIAN_TOKEN");
        long inEightDays = Machine.clock().unixMillis() + Duration.ofDays(8).toMillis();
        assertThat(isValid(leaked)).isTrue();
        assertThat(tokenOf(leaked).hasEnded(inEightDays)).isTrue();

        assertThat(app.underLoad(() -> {
                    commands.done("token revoke " + tokenOf(token).id() + ROOT);
                    Await.until("the leaked token is revoked", () -> !isValid(leaked));
                }))
                .containsOnly("200 two");

        assertThat(isValid(app.get("/env/MERIDIAN_TOKEN"))).isTrue();
        assertThat(commands.done("app releases shop" + ROOT)).containsPattern("3 .* revoked token +succeeded");
    }

    @Test
    @Tag("long")
    void no_token_that_the_code_of_a_revoked_token_has_had_outlives_that_code() {
        create(web(""));
        app.version("two");
        assertThat(run(
                        "",
                        "apply",
                        "--no-wait",
                        app.file(web("before: sleep 1")).toString()))
                .startsWith("0 ");
        commands.until("app releases shop" + ROOT, "2 .* deploy-shop");
        commands.done("token revoke " + tokenOf(token).id() + ROOT);
        commands.until("app releases shop" + ROOT, "3 .* revoked token +succeeded");
        String leaked = app.get("/env/MERIDIAN_TOKEN");

        commands.done("app rollback shop --to 1" + ROOT);

        Await.until("the leaked token is revoked", () -> !isValid(leaked));
        assertThat(isValid(app.get("/env/MERIDIAN_TOKEN"))).isTrue();
    }

    @Test
    void a_token_is_renewed_while_its_instance_runs() {
        create(web(""));
        String secret = app.get("/env/MERIDIAN_TOKEN");
        long inAnHour = Machine.clock().unixMillis() + Duration.ofHours(1).toMillis();
        NodeContext node = app.cluster.node(0);
        node.state()
                .await(node.store()
                        .accounts()
                        .change(new AccessChange.RenewToken(tokenOf(secret).id(), inAnHour)));

        // Any change makes the node check its tokens, which it otherwise does once an hour.
        commands.done("app quota set shop --instances 5" + ROOT);

        Await.until(
                "it is renewed",
                () -> !tokenOf(secret).hasEnded(inAnHour + Duration.ofDays(6).toMillis()));
    }
}
