package meridian.flow.command;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.api.Declaration;
import meridian.api.PlacementOptions;
import meridian.api.ResourceCommands;
import meridian.command.ApiCommand;
import meridian.command.BaseCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.InputFile;
import meridian.command.PasswordSource;
import meridian.flow.ConnectionKind;
import meridian.flow.FlowApi;
import meridian.flow.PipelineKind;
import meridian.pipeline.PipelineFile;
import meridian.server.config.YamlText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meridian flow}, and its subcommands that take a file. */
public final class FlowCommands {
    private FlowCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                        "flow",
                        "Runs data pipelines.",
                        () -> new ResourceCommands<>(PipelineKind.KIND, "flow", "sales")
                                .table(
                                        "NAME STATE VERSION NODE OWNER ID ERROR",
                                        item -> StatusText.row(item.observed()))
                                .details((item, screen) -> StatusText.print(item.observed(), screen))
                                .examples("create", "-f sales.yaml")
                                .with(
                                        CommandEntry.of("check", () -> new Check()),
                                        CommandEntry.of("preview", () -> new Preview()),
                                        CommandEntry.of("run", () -> new Run()),
                                        CommandEntry.of("package", () -> new Pack()),
                                        ApiCommand.lines("logs", FlowApi.LOGS, "flow logs sales"),
                                        CommandEntry.of("versions", () -> new PipelineCommands.Versions()),
                                        CommandEntry.of("pause", () -> new PipelineCommands.Pause()),
                                        CommandEntry.of("resume", () -> new PipelineCommands.Resume()),
                                        CommandEntry.of("replay", () -> new PipelineCommands.Replay()),
                                        CommandEntry.of("stop", () -> new PipelineCommands.Stop()),
                                        CommandEntry.of("schema", () -> new Schema()),
                                        CommandEntry.group(
                                                "connection",
                                                "Manages the databases and HTTP APIs that pipelines use.",
                                                () -> connections())))
                .suggestedFor("pipeline", "flink");
    }

    private static List<CommandEntry> connections() {
        return new ResourceCommands<>(ConnectionKind.KIND, "flow connection", "shop")
                .spelling("url", "URL")
                .prompting((spec, _) -> !spec.path("url").asText().startsWith("http")
                        || !spec.path("header").asText("").isEmpty())
                .help("The secret is read from " + PasswordSource.NEW + " or a prompt.")
                .examples("create", "postgres://flow@db/shop", "https://crm.example/api --header X-Api-Key")
                .examples("set", "postgres://flow@db2/shop")
                .with();
    }

    private abstract static class FileCommand extends FlowCommand {
        @Mixin
        final InputFile file = new InputFile();
    }

    @Command(
            description = "Checks a pipeline file, and whether it keeps the running version's state.",
            footer = {"", "Examples:", "  meridian flow check sales.yaml"})
    private static final class Check extends FileCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            FlowApi.Checked checked =
                    send(cluster, FlowApi.CHECK, new FlowApi.Deploy(read(file.path()), "", false, false));
            StatusText.print(checked, screen);
            screen.print("The " + (checked.batch() ? "batch" : "streaming") + " pipeline \"" + checked.name()
                    + "\" is valid.");
        }
    }

    @Command(
            description = "Shows a pipeline's results for the first records, and writes nothing.",
            footer = {"", "Examples:", "  meridian flow preview sales.yaml --sample clicks=clicks.json"})
    private static final class Preview extends FileCommand {
        @Option(names = "--records", paramLabel = "N", description = "Records to read from each source (default: 100).")
        private int records = 100;

        @Option(
                names = "--sample",
                paramLabel = "SOURCE=FILE",
                description = "Read a source from a file with one JSON object per line.")
        private Map<String, Path> files = new HashMap<>();

        @Override
        protected void run(ClusterConnection cluster) {
            Map<String, List<String>> samples = new HashMap<>();
            files.forEach((source, sample) -> samples.put(
                    source,
                    read(sample)
                            .lines()
                            .filter(line -> !line.isBlank())
                            .limit(Math.max(1, records))
                            .toList()));
            send(cluster, FlowApi.PREVIEW, new FlowApi.Sample(read(file.path()), samples, records))
                    .tables()
                    .forEach((part, rows) -> {
                        screen.print("-- " + part);
                        screen.table(rows.size() > 1 ? rows : List.of(List.of("no rows")));
                        screen.print("");
                    });
        }
    }

    @Command(
            description = "Deploys a pipeline, or a new version of it.",
            footer = {
                "",
                "Examples:",
                "  meridian flow run sales.yaml",
                "  meridian flow run sales.yaml --cluster analytics"
            })
    private static final class Run extends FileCommand {
        @Option(
                names = "--cluster",
                paramLabel = "NAME",
                description = "Run it on this Flink cluster of flow.clusters.")
        private String flink = "";

        @Option(names = "--discard-state", description = "Continue without the state that the change loses.")
        private boolean discardState;

        @Option(names = "--replay", description = "Discard all state, and read the sources again.")
        private boolean replay;

        @Mixin
        private final FlowCommand.Wait wait = new FlowCommand.Wait();

        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        private String placed(String text) {
            if (placement.survive() != null) {
                throw new Failure(
                        "A pipeline survives what its sources, sinks and checkpoints survive: remove --survive.");
            }
            try {
                String home = placement.home();
                return home == null ? text : YamlText.withKey(text, Declaration.HOME, home);
            } catch (IllegalArgumentException e) {
                throw new Failure(String.valueOf(e.getMessage()), e);
            }
        }

        @Override
        protected void run(ClusterConnection cluster) {
            FlowApi.Checked deployed = send(
                    cluster, FlowApi.RUN, new FlowApi.Deploy(placed(read(file.path())), flink, discardState, replay));
            StatusText.print(deployed, screen);
            screen.print("Deployed version " + deployed.version() + " of pipeline \"" + deployed.name() + "\".");
            wait.forPipeline(cluster, deployed.name(), screen);
        }
    }

    @Command(
            description = "Writes a job jar, for the Flink Kubernetes operator or a managed Flink.",
            footer = {
                "",
                "The jar contains the pipeline's credentials and the secrets of its connections.",
                "",
                "Examples:",
                "  meridian flow package sales.yaml --to s3://jobs/sales.jar"
            })
    private static final class Pack extends FileCommand {
        @Option(names = "--to", required = true, paramLabel = "URL", description = "The object to write.")
        private String to = "";

        @Override
        protected void run(ClusterConnection cluster) {
            FlowApi.Checked packaged = send(cluster, FlowApi.PACKAGE, new FlowApi.Packaging(read(file.path()), to));
            StatusText.print(packaged, screen);
            screen.print(
                    "Wrote version " + packaged.version() + " of pipeline \"" + packaged.name() + "\" to " + to + ".");
        }
    }

    @Command(
            description = "Prints the JSON schema of pipeline files.",
            footer = {"", "Examples:", "  meridian flow schema > pipeline.schema.json"})
    private static final class Schema extends BaseCommand implements Runnable {
        @Override
        public void run() {
            screen.json(PipelineFile.schema());
        }
    }
}
