package meridian.greeting;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.component.Component;
import meridian.node.ConfigGuide;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with the configuration that {@code meridian up} writes. Nothing outside this folder knows the component. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GreetingTest {
    private static final List<Component<?>> COMPONENTS = Stream.concat(
                    ClusterCommands.REQUIRED.stream(), Stream.of(new GreetingComponent()))
            .toList();

    private final int base = FreePorts.take(30);
    private final ClusterCommands commands;

    @AutoClose
    private final TestCluster cluster;

    GreetingTest(@TempDir Path home) {
        List<NodeFile.Place> places = IntStream.range(0, 3)
                .mapToObj(i -> new NodeFile.Place("n" + (i + 1), "local", base + 10 * i))
                .toList();
        LocalCluster.create(home.resolve("data"), "", places, COMPONENTS, Machine.disk());
        cluster = TestCluster.open(home, COMPONENTS);
        commands = new ClusterCommands(cluster);
    }

    private GreetingClient client(int node) {
        return new GreetingClient(base + 10 * node + 3, Optional.empty());
    }

    @BeforeAll
    void doctorAsksForAGreetingUntilThereIsOne() {
        assertThat(commands.done("doctor")).contains("There is no greeting");
        assertThat(client(0).send("PUT", "en", "hello").statusCode()).isEqualTo(200);
        assertThat(commands.done("doctor")).doesNotContain("There is no greeting");
    }

    @Test
    void every_node_serves_it_and_the_leader_counts() {
        for (int node = 0; node < 3; node++) {
            assertThat(client(node).send("GET", "en", "").body()).isEqualTo("hello");
        }
        commands.until("greeting total", "^3\\b");
        assertThat(commands.done("status")).containsPattern("greeting +ready +n2 +127.0.0.1:" + (base + 13));
    }

    @Test
    void a_role_grants_greetings_by_name() {
        commands.enableAccessControl("write de --on greeting");
        try {
            GreetingClient anna = new GreetingClient(
                    base + 3,
                    Optional.of(commands.done("token create --user anna").strip()));
            assertThat(anna.send("PUT", "de", "hallo").statusCode()).isEqualTo(200);
            assertThat(anna.send("PUT", "en", "hi").statusCode()).isEqualTo(403);
            assertThat(client(0).send("PUT", "de", "hi").statusCode()).isEqualTo(403);
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void the_console_has_its_page_row_and_chart() {
        GreetingClient console = new GreetingClient(cluster.port(0, "metrics"), Optional.empty());
        assertThat(console.send("GET", "api/session", "").body()).contains("\"greetings\"");
        assertThat(console.send("GET", "api/cluster", "").body()).contains("\"title\":\"Greetings\"");
        assertThat(console.send("GET", "api/history/names", "").body()).contains("\"title\":\"Greetings\"");
    }

    @Test
    void the_guide_and_the_help_have_it() {
        assertThat(ConfigGuide.markdown(COMPONENTS)).contains("## greeting", "### `greeting.listen`", "127.0.0.1:7070");
        assertThat(commands.done("--help")).contains("Manages greetings.");
    }

    @Test
    void one_declaration_yields_commands_endpoints_a_section_and_schemas() {
        commands.done("greeting create fr --text salut");
        commands.done("greeting set fr --text bonjour");
        commands.pipe(
                "{name: site, home: %s, survive: none, greetings: {de: {text: hallo}}}"
                        .formatted(cluster.node(0).locality().region()),
                "apply",
                "-f",
                "-");

        assertThat(commands.done("greeting list")).containsPattern("de +hallo").containsPattern("fr +bonjour");
        assertThat(Http.get(cluster.port(1, "client"), "/api/v1/greetings/de").body())
                .contains("\"text\":\"hallo\"");
        assertThat(Http.get(cluster.port(1, "client"), "/api/v1/openapi.json").body())
                .contains("\"GreetingSpec\"");
        commands.done("greeting delete fr");
        assertThat(commands.fails("greeting show fr")).contains("Greeting \"fr\" does not exist.");
    }

    /** The console's build turns them into the types of the page. */
    @Test
    void the_schemas_beside_the_page_are_those_of_the_declaration() throws IOException {
        Path file = Path.of("src/main/web/schemas.json");
        ObjectNode served = Json.object();
        Json.read(Http.get(cluster.port(0, "client"), "/api/v1/openapi.json").body())
                .at("/components/schemas")
                .forEachEntry((name, schema) -> {
                    if (name.startsWith("Greeting")) {
                        served.set(name, schema);
                    }
                });
        if (Boolean.getBoolean("meridian.update")) {
            Files.writeString(file, served.toPrettyString().replace("\" : ", "\": ") + "\n");
        }

        assertThat(Json.read(Files.readString(file)))
                .as("run ./meridian test GreetingTest -Dmeridian.update=true")
                .isEqualTo(served);
    }
}
