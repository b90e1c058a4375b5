package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import meridian.cache.CacheComponent;
import meridian.postgres.PostgresComponent;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Runs psql and redis-cli in an application that has links, with access control. */
@Tag("conformance")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinksTest {
    private static final String FILE = """
            databases: {shop: {retention: 0d}, other: {retention: 0d}}
            cache:
            services:
              web: {command: [sleep, 600], health: none, watch: 0s, links: {db/legacy: databases.shop, redis: cache}}
            jobs:
              unlinked: {command: [sleep, 600]}
            """;

    private AppCluster app;
    private String token = "";

    @BeforeAll
    void deploy() {
        AppCluster.requireIsolation();
        app = new AppCluster(TestCluster.inRegions("eu").with(new CacheComponent(), new PostgresComponent()), "", "");
        app.enableAccessControl();
        app.deploy("", FILE);
        token = app.commands.done("app token shop --user root").strip();
    }

    @AfterAll
    void stop() {
        if (app != null) {
            app.close();
        }
    }

    private String run(String job, String script) {
        return asUser(token, "exec 2>&1; " + script, "app", "run", "shop", job, "-i", "--", "bash");
    }

    private String asUser(String secret, String input, String... words) {
        Terminal terminal = new Terminal(app.cluster.components());
        terminal.set("MERIDIAN_TOKEN", secret);
        terminal.type(input);
        var _ = terminal.execute(app.cluster.home(), words);
        return terminal.out() + terminal.err();
    }

    @Test
    void a_database_accepts_any_user_under_the_name_that_the_program_has_for_it() {
        assertThat(run("web", "psql postgres://nobody:wrong@db/legacy -Atc 'select current_user, current_database()'"))
                .contains("app-shop|shop");
    }

    @Test
    void the_variables_lead_to_the_link() {
        assertThat(run("web", "echo $PGHOST $REDIS_HOST; psql -Atc 'select current_database()'"))
                .isEqualToIgnoringWhitespace("db redis shop");
    }

    @Test
    void a_link_leads_only_to_the_databases_of_its_server() {
        assertThat(
                        run(
                                "web",
                                "psql -h db -c 'create database second'; psql -h db second -Atc 'select 1 + 1'; psql -h db other -c ''"))
                .contains("\n2\n", "database \"shop.other\" does not exist");
    }

    @Test
    void the_cache_keeps_its_login_whatever_the_client_sends() {
        String commands = "SET a 1\\nAUTH wrong\\nAUTH root wrong\\nRESET\\nINCR a\\nACL WHOAMI\\nQUIT\\n";
        assertThat(run("web", "exec 3<>/dev/tcp/redis/6379; printf '" + commands + "' >&3; cat <&3"))
                .isEqualToIgnoringWhitespace("+OK +OK +OK +RESET :2 $8 app-shop +OK");
    }

    @Test
    void a_process_without_the_link_lacks_its_name_and_its_address() {
        String address = run("web", "getent hosts redis").split(" ", 2)[0];

        assertThat(run("unlinked", "grep -c redis /etc/hosts; : </dev/tcp/" + address + "/6379"))
                .startsWith("0")
                .contains("refused");
    }

    @Test
    void a_local_port_leads_to_a_database() throws InterruptedException {
        int port = FreePorts.take(1);
        Thread command = Thread.startVirtualThread(
                () -> asUser(token, "", "app", "forward", "shop", "databases.other", "--port", "" + port));
        try {
            String query =
                    "psql -h 127.0.0.1 -p %d -Atc 'select current_user, current_database()' other".formatted(port);
            Await.await("it forwards", () -> ContainerTest.shell(query), "app-shop|other"::equals);
        } finally {
            command.interrupt();
            command.join();
        }
    }

    @Test
    void only_those_who_may_deploy_it_can_enter_it_and_that_is_audited() {
        app.commands.done("role grant clerk read shop --on application --user root");
        String reader = app.commands.done("token create --user anna").strip();

        assertThat(asUser(reader, "", "app", "exec", "shop", "web", "id")).contains("Permission denied");
        assertThat(asUser(reader, "", "app", "forward", "shop", "cache", "--port", "0"))
                .contains("Permission denied");
        assertThat(asUser(reader, "", "app", "run", "shop", "web", "-i", "id")).contains("Permission denied");
        assertThat(asUser(token, "", "app", "exec", "shop", "web", "echo", "marker"))
                .isEqualTo("marker\n");
        app.commands.until("audit --user root", "Applications/exec.*echo marker");
    }

    @Test
    void another_user_of_the_machine_cannot_use_a_link() {
        assumeTrue(ContainerTest.shell("id -u").equals("0"), "only root can become another user");
        String rules = "nsenter --net --target $(pgrep -nfx 'sleep 600') nft list ruleset";
        String port = ContainerTest.shell(rules + " | sed -n 's/.*dport 6379 .*:\\([0-9]*\\)$/\\1/p'");
        String ping = "bash -c 'exec 3<>/dev/tcp/127.0.0.1/%s; echo PING >&3; head -n 1 <&3'".formatted(port);

        assertThat(ContainerTest.shell(ping)).isEqualTo("+PONG");
        assertThat(ContainerTest.shell("setpriv --reuid 65534 " + ping)).doesNotContain("PONG");
    }

    @Test
    void a_link_to_what_the_file_lacks_is_refused() {
        assertThat(app.failToDeploy("", FILE.replace("databases.shop", "databases.theirs")))
                .contains("the file has no database theirs");
    }
}
