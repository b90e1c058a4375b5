package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import meridian.base.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One application attacks another. Each attack must succeed without isolation, or it would show nothing. */
@Tag("node")
@Tag("smoke")
class NeighbourTest {
    private static final String ATTACKER = """
            name: evil
            services: {web: {%s, route: /evil}}
            """.formatted(AppCluster.PEER);

    @Test
    void an_application_cannot_reach_another_nor_the_private_ports_of_its_node() {
        AppCluster.requireIsolation();
        try (AppCluster app = new AppCluster("", "", "eu")) {
            assertThat(attack(app)).hasSize(6).doesNotContainValue(true);

            assertThat(app.get("/evil/connect?host=127.0.0.1&port=" + app.cluster.port(0, "client")))
                    .isEqualTo("ok");
            assertThat(app.get("/evil/get?url=http://127.0.0.1:" + app.gatewayPort() + "/identity"))
                    .startsWith("ok ok shop.web-");
            assertThat(app.get("/evil/connect?host=169.254.169.254&port=80")).isEqualTo("ECONNREFUSED");
            assertThat(app.get("/evil/write?path=/dev/shm/own&text=1")).isEqualTo("ok");

            String[] own = app.get("/evil/identity").split(" ", -1);
            assertThat(app.get("/evil/register?name=evil-own&host=" + own[2] + "&port=" + own[3]))
                    .isEqualTo("ok 200");
            assertThat(app.get("/evil/register?name=evil-unnamed&host=&port=" + own[3]))
                    .isEqualTo("ok 200");
            assertThat(app.commands.done(app.asRoot("service show evil-unnamed")))
                    .contains(own[2]);

            assertThat(app.get("/evil/write?path=peer.js&text=1")).isEqualTo("EROFS");
            assertThat(app.commands.done(app.asRoot("app logs evil"))).contains("-- the sandbox may have refused this");
        }
    }

    @Test
    @Tag("long")
    void without_isolation_each_attack_succeeds_and_the_user_is_told() {
        try (AppCluster app = new AppCluster("isolation: 'off'", "", "eu")) {
            assertThat(attack(app)).hasSize(6).doesNotContainValue(false);

            assertThat(app.deploy("two", AppCluster.web("")))
                    .contains("does not isolate the application (autoscale.process.isolation is off)");
            assertThat(app.failToDeploy("", AppCluster.web("publish: [2222]"))).contains("cannot publish ports");
            assertThat(app.commands.run(app.asRoot("doctor")))
                    .contains("Applications are not isolated from each other");
        }
    }

    /** Returns whether each attack has succeeded. */
    private static Map<String, Boolean> attack(AppCluster app) {
        app.enableAccessControl();
        app.deploy(
                "", "services: {web: {build: peer, command: [node, peer.js, private-argument], watch: 0s, route: /}}");
        app.commands.done(app.asRoot("apply " + app.write("evil.app", ATTACKER)));
        Address victim = Address.parse(
                Objects.requireNonNull(app.instances("web").getFirst().address()));
        String target = "host=" + victim.host() + "&port=" + victim.port();
        String file = app.get("/env?name=TMPDIR").substring("ok ".length()) + "/private";
        assertThat(app.get("/write?text=1&path=" + file)).isEqualTo("ok");

        Map<String, Boolean> outcomes = new TreeMap<>();
        outcomes.put("its port", app.get("/evil/connect?" + target).equals("ok"));
        outcomes.put("its arguments", app.get("/evil/processes").contains("private-argument"));
        outcomes.put(
                "the names of its files", app.get("/evil/exists?path=" + file).equals("ok"));
        outcomes.put(
                "a detour by the gateway",
                app.get("/evil/register?name=evil-detour&" + target).equals("ok 200"));
        for (String port : new String[] {"peer", "metrics"}) {
            outcomes.put(
                    "the " + port + " port",
                    app.get("/evil/connect?host=127.0.0.1&port=" + app.cluster.port(0, port))
                            .equals("ok"));
        }
        return outcomes;
    }
}
