package meridian.flow.command;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.stream.Stream;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;
import meridian.command.Confirmation;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.flow.FlowApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code meridian flow} for deployed pipelines. */
final class PipelineCommands {
    private PipelineCommands() {}

    abstract static class Named extends FlowCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The pipeline.")
        String name = "";
    }

    abstract static class Change extends Named {
        @Mixin
        private final FlowCommand.Wait wait = new FlowCommand.Wait();

        <Q> void change(ClusterConnection cluster, ApiCall<Q, Boolean> call, Q request) {
            send(cluster, call, request);
            wait.forPipeline(cluster, name, screen);
        }
    }

    @Command(
            description = "Lists a pipeline's versions, or prints the file of one.",
            footer = {
                "",
                "Examples:",
                "  meridian flow versions sales",
                "  meridian flow versions sales 3 | meridian flow run -"
            })
    static final class Versions extends Named {
        @Parameters(index = "1", arity = "0..1", paramLabel = "VERSION", description = "The version to print.")
        private int number;

        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            Stream<FlowApi.VersionText> all = Stream.of(send(cluster, FlowApi.VERSIONS, name));
            if (number == 0) {
                output.table(
                        "VERSION DEPLOYED OWNER",
                        all.toList(),
                        each -> List.of(each.number(), StatusText.time(each.millis()), each.owner()));
            } else {
                // YAML allows no control characters.
                screen.print(all.filter(each -> each.number() == number)
                        .findFirst()
                        .orElseThrow(() -> new Failure("There is no version " + number + "."))
                        .text()
                        .stripTrailing());
            }
        }
    }

    @Command(
            description = "Stops a pipeline's worker, and keeps its state.",
            footer = {"", "Examples:", "  meridian flow pause sales"})
    static final class Pause extends Change {
        @Override
        protected void run(ClusterConnection cluster) {
            change(cluster, FlowApi.PAUSE, name);
        }
    }

    @Command(
            description = "Continues a pipeline from its last checkpoint.",
            footer = {"", "Examples:", "  meridian flow resume sales"})
    static final class Resume extends Change {
        @Override
        protected void run(ClusterConnection cluster) {
            change(cluster, FlowApi.RESUME, name);
        }
    }

    @Command(
            description = "Discards a pipeline's state, and reads its sources again.",
            footer = {
                "",
                "Results that it has written are written again.",
                "",
                "Examples:",
                "  meridian flow replay sales --from 2027-01-31T08:00:00Z"
            })
    static final class Replay extends Change {
        @Option(names = "--from", paramLabel = "TIME", description = "Begin at this time in topics and webhooks.")
        private String from = "";

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        protected void run(ClusterConnection cluster) {
            confirmation.require("the state of pipeline \"" + name + "\", and writes its results again");
            try {
                change(
                        cluster,
                        FlowApi.REPLAY,
                        new FlowApi.Replay(
                                name, from.isEmpty() ? -1 : Instant.parse(from).toEpochMilli()));
            } catch (DateTimeParseException e) {
                throw new Failure("--from '" + from + "' is not a time such as 2027-01-31T08:00:00Z.", e);
            }
        }
    }

    @Command(
            description = "Emits a pipeline's open windows, ends it, and discards its state.",
            footer = {"", "Examples:", "  meridian flow stop sales"})
    static final class Stop extends Change {
        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        protected void run(ClusterConnection cluster) {
            confirmation.require("the state of pipeline \"" + name + "\"");
            change(cluster, FlowApi.STOP, name);
        }
    }
}
