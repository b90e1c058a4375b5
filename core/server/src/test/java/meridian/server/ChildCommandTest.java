package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChildCommandTest {
    @BeforeEach
    void requireSetpriv() throws InterruptedException {
        assumeTrue(ChildCommand.canSignal(), "needs the setpriv of util-linux");
    }

    private static String outputOf(String launcher) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", launcher, "sh");
        builder.command().addAll(ChildCommand.signalled("KILL", Optional.empty(), List.of("echo", "it ran")));
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void a_child_of_the_node_runs() throws IOException {
        assertThat(outputOf("exec \"$@\"")).isEqualTo("it ran\n");
    }

    /** A process gets another parent when the node dies. If that happens before it has asked for the signal, it never gets one. */
    @Test
    void a_process_that_has_another_parent_does_not_run() throws IOException {
        assertThat(outputOf("\"$@\"; exit")).isEmpty();
    }
}
