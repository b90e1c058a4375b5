package meridian.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.command.CommandEntry;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.config.Fields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;

class ClusterCommandsTest {
    @Test
    void a_request_that_was_not_applied_is_retried() {
        FailsOnce command = new FailsOnce(Status.Code.UNAVAILABLE, "not-applied");

        new ClusterCommands(Path.of(""), List.of(command)).done("fail");

        assertThat(command.calls).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, unknown", "DEADLINE_EXCEEDED, unknown", "PERMISSION_DENIED, not-applied"})
    void any_other_failure_fails_the_test(Status.Code code, String outcome) {
        FailsOnce command = new FailsOnce(code, outcome);

        assertThatThrownBy(() -> new ClusterCommands(Path.of(""), List.of(command)).done("fail"))
                .hasMessageContaining("fail exited with 1: first call");
        assertThat(command.calls).isEqualTo(1);
    }

    /** A component whose only command fails the first time. */
    @Command(name = "fail")
    private static final class FailsOnce implements Component<String>, Callable<Integer> {
        private final Status.Code code;
        private final Metadata trailers = new Metadata();
        private int calls;

        FailsOnce(Status.Code code, String outcome) {
            this.code = code;
            trailers.put(Metadata.Key.of("meridian-outcome", Metadata.ASCII_STRING_MARSHALLER), outcome);
        }

        @Override
        public Integer call() {
            if (++calls == 1) {
                throw new Failure("first call", code.toStatus().asRuntimeException(trailers));
            }
            return ExitCode.OK;
        }

        @Override
        public List<CommandEntry> commands() {
            return List.of(CommandEntry.of("fail", () -> this));
        }

        @Override
        public String name() {
            return "fail";
        }

        @Override
        public String meaning() {
            return "Fails once.";
        }

        @Override
        public String configure(Fields section) {
            return "";
        }

        @Override
        public RunningComponent start(String config, NodeContext node) {
            return () -> {};
        }
    }
}
