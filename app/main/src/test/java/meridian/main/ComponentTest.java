package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.command.ExitCode;
import meridian.component.Component;
import meridian.example.GreetingComponent;
import meridian.node.ConfigGuide;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whoever adds a capability writes one folder and one line: here {@link GreetingComponent}, and the list below. */
@Tag("node")
@Timeout(120)
class ComponentTest {
    private static final List<Component<?>> WITH_GREETINGS = withGreetings();

    private final Terminal terminal = new Terminal(WITH_GREETINGS);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path home;

    private static List<Component<?>> withGreetings() {
        List<Component<?>> all = new ArrayList<>(Components.ALL);
        all.add(new GreetingComponent());
        return all;
    }

    @Test
    void the_guide_and_the_help_know_it() {
        assertThat(ConfigGuide.markdown(WITH_GREETINGS))
                .contains("## greeting", "Greets people.", "### `greeting.text`", "What it says.", "Default: `hello`");
        assertThat(terminal.execute(home, "--help")).isEqualTo(ExitCode.OK);
        assertThat(terminal.out()).contains("greet", "Says where greetings can be had.");
    }

    @Test
    void a_node_runs_it_and_tells_of_it() throws Exception {
        try (TestCluster cluster = TestCluster.ofSize(1).with(WITH_GREETINGS).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String port = commands.done("greet").strip().replaceFirst("n1 greets on port ", "");
            URI greeting = URI.create("http://127.0.0.1:" + port + "/");
            assertThat(ask(greeting, "").body()).isEqualTo("hello\n");
            assertThat(ask(URI.create("http://127.0.0.1:" + cluster.port(0, "metrics") + "/metrics"), "")
                            .body())
                    .contains("meridian_greeting_given_total 1.0");
            assertThat(commands.done("status"))
                    .containsPattern("greeting +ready +n1 +greets on 127.0.0.1:" + port + ", 1 times so far");
            commands.enableAccessControl("read usual --on greeting");
            String anna = commands.done("token create --user anna").strip();
            assertThat(ask(greeting, "").statusCode()).isEqualTo(403);
            assertThat(ask(greeting, anna).body()).isEqualTo("hello\n");
        }
    }

    private static HttpResponse<String> ask(URI uri, String token) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest.Builder request = HttpRequest.newBuilder(uri);
            if (!token.isEmpty()) {
                request.header("Authorization", "Bearer " + token);
            }
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }
}
