package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests generated secrets and the start order. {@link ContainerTest} tests the files of containers. */
@Tag("node")
@EnabledOnOs(OS.LINUX)
class NeedsTest {
    @Test
    void a_secret_is_generated_once_and_only_if_it_is_not_set(@TempDir Path keys) {
        String service = "services: {web: {" + AppCluster.PEER + ", route: /, generated-secrets: {KEY: 33, OWN: 16}}}";
        try (AppCluster app = new AppCluster("", "deploy: {" + AppCluster.keyIn(keys) + "}", "eu")) {
            app.commands.pipe("chosen", "secret", "set", "OWN", "--app", "shop");
            app.deploy("one", service);
            String key = app.commands.done("secret show KEY --app shop").strip();

            app.deploy("two", service);

            assertThat(key).matches("[0-9a-f]{33}");
            assertThat(app.get("/env?name=KEY")).isEqualTo("ok " + key);
            assertThat(app.get("/env?name=OWN")).isEqualTo("ok chosen");
            assertThat(app.commands.fails("secret show OWN --app shop")).contains("Only a generated secret");
        }
    }

    @Test
    void a_service_and_its_release_command_start_after_the_service_that_they_need() {
        AppCluster.requireIsolation();
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.deploy("one", """
                    services:
                      web: {command: [sleep, 600], health: none, watch: 0s, after: [store], before: [bash, -c, ': </dev/tcp/store/80']}
                      store: {build: peer, command: 'sleep 3; exec node peer.js', watch: 0s}
                    """);

            assertThat(app.commands.done("app logs shop")).contains("-- waiting until store is ready");
        }
    }
}
