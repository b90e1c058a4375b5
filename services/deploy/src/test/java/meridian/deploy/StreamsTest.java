package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.run.InstanceStatus;
import meridian.run.ProcessRuntime;
import meridian.run.Streams;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests {@code app exec}, {@code app run -i} and {@code app forward}. {@link ContainerTest} has them in an image, with a terminal. */
@Tag("node")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamsTest {
    private AppCluster app;

    @BeforeAll
    void deploy() {
        AppCluster.requireIsolation();
        app = new AppCluster("", "", "eu");
        app.deploy("one", AppCluster.web("port: 3000"));
    }

    @AfterAll
    void stop() {
        if (app != null) {
            app.close();
        }
    }

    @Test
    void a_command_has_its_input_its_two_outputs_and_its_exit_code() {
        String input = "0123456789".repeat(200_000);

        assertThat(app.commands.pipe(input, "app", "exec", "shop", "web", "--", "cat - version; echo apart >&2"))
                .isEqualTo(input + "one");
        assertThat(app.commands.err()).isEqualTo("apart\n");
        assertThat(app.commands.exitCode("app exec shop web -- node -e process.exit(7)"))
                .isEqualTo(7);
    }

    @Test
    void a_command_shares_the_files_and_the_network_of_its_instance_but_has_no_socket_of_the_machine() {
        app.commands.pipe("echo kept >/tmp/note", "app", "exec", "shop", "web");

        assertThat(app.commands.pipe(
                        "cat /tmp/note; ls -l /proc/self/fd; : </dev/tcp/$HOST/3000",
                        "app",
                        "exec",
                        "shop",
                        "web",
                        "bash"))
                .startsWith("kept")
                .doesNotContain("socket");
    }

    @Test
    void an_interactive_run_has_its_input_and_keeps_its_output_out_of_the_log() {
        assertThat(app.commands.pipe("abc", "app", "run", "shop", "web", "-i", "--", "tr", "a-z", "A-Z"))
                .isEqualTo("ABC");

        app.commands.until("app runs shop", "succeeded");
        assertThat(app.commands.done("app logs shop")).doesNotContain("ABC");
    }

    @Test
    void a_command_ends_with_its_stream_although_it_has_not_read_its_input() {
        String stream = streams().exec(instance(), List.of("sleep", "612"));
        streams().write("shop", stream, new Streams.Chunk(0, Bytes.utf8("p"), false));
        Await.until("the command runs", () -> ContainerTest.hasProcess("sleep 612"));
        Bytes frame = Bytes.utf8("i\177\177" + "a".repeat(0x7f7f));
        for (int i = 0; i < 8; i++) {
            streams().write("shop", stream, new Streams.Chunk(1 + (long) i * frame.length(), frame, false));
        }

        streams().close("shop", stream);

        Await.until("the command has ended", () -> !ContainerTest.hasProcess("sleep 612"));
    }

    @Test
    void a_command_gets_a_terminal_of_the_users_size_whose_keys_send_signals() {
        String stream = streams().exec(instance(), List.of("bash", "-c", "trap 'exit 9' INT; stty size; read; read"));
        streams()
                .write(
                        "shop",
                        stream,
                        new Streams.Chunk(0, Bytes.wrap(new byte[] {'t', 'r', 0, 4, 0, 30, 0, 100}), false));
        Streams.Chunk size = streams().read("shop", stream, 0);
        assertThat(size.bytes().toUtf8()).contains("30 100");

        streams().write("shop", stream, new Streams.Chunk(8, Bytes.utf8("i\0\1\3"), false));

        StringBuilder output = new StringBuilder(size.bytes().toUtf8());
        Await.until(
                "it has exited",
                () -> output.append(streams()
                                .read("shop", stream, output.length())
                                .bytes()
                                .toUtf8())
                        .toString()
                        .endsWith("x\0\1\t"));
    }

    @Test
    void a_read_and_a_write_can_be_repeated_but_not_by_another_application() {
        String stream = streams().connect(instance(), 3000);
        Streams.Chunk begin = new Streams.Chunk(0, Bytes.utf8("GET /"), false);
        streams().write("shop", stream, begin);
        streams().write("shop", stream, begin);
        streams().write("shop", stream, new Streams.Chunk(5, Bytes.utf8(" HTTP/1.0\r\n\r\n"), false));

        Streams.Chunk response = streams().read("shop", stream, 0);

        assertThat(response.bytes().toUtf8()).startsWith("HTTP/1.1 200");
        assertThat(streams().read("shop", stream, 0)).isEqualTo(response);
        assertThatThrownBy(() -> streams().read("other", stream, 0)).hasMessageContaining("has ended");
    }

    private Streams streams() {
        return app.cluster.node(0).services().use(ProcessRuntime.class).streams();
    }

    private Streams.Target instance() {
        InstanceStatus found = app.instances("web").getFirst();
        return new Streams.Target("shop", new NodeId(found.node()), found.id());
    }

    @Test
    void a_local_port_leads_to_an_instance() throws InterruptedException {
        ClusterCommands own = new ClusterCommands(app.cluster);
        int port = FreePorts.take(1);
        Thread command = Thread.startVirtualThread(() -> own.run("app forward shop web:3000 --port " + port));
        try {
            Await.until("it listens", () -> own.out().contains("Forwarding"));
            assertThat(Http.get(port, "/").body()).isEqualTo("one");
        } finally {
            command.interrupt();
            command.join();
        }
        assertThat(app.commands.fails("app forward shop databases.theirs")).contains("has no databases.theirs");
        assertThat(app.commands.fails("app forward shop web:1")).contains("nothing listens on its port 1");
    }
}
