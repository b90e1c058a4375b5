package meridian.autoscale.command;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.spec.ProcessSpec;
import meridian.autoscale.spec.Target;
import meridian.command.BaseCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.OutputFormat;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.component.Formats;
import meridian.component.application.ApplicationApi;
import meridian.component.application.PlacementOptions;
import meridian.server.config.YamlTree;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian scale}. */
public final class ScaleCommands {
    private ScaleCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                "scale",
                "Scales workloads with their load.",
                () -> List.of(
                        CommandEntry.of("apply", () -> new Apply()),
                        CommandEntry.of("list", () -> new ListAll()),
                        CommandEntry.of("show", () -> new Show()),
                        CommandEntry.of("logs", () -> new Logs()),
                        CommandEntry.of("set", () -> new SetSize()),
                        CommandEntry.of("pause", () -> new Pause()),
                        CommandEntry.of("resume", () -> new Resume()),
                        CommandEntry.of("delete", () -> new Delete()),
                        CommandEntry.of("simulate", () -> new SimulateCommand()),
                        CommandEntry.of("schema", () -> new Schema())));
    }

    private abstract static class Named extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The target.")
        String name = "";
    }

    private abstract static class Regional extends Named {
        @Option(names = "--region", paramLabel = "REGION", description = "Only in this region (default: all).")
        private @Nullable String region;

        ScaleApi.Selection selection() {
            return new ScaleApi.Selection(name, region);
        }
    }

    @Command(
            description = "Creates or updates a target.",
            footer = {
                "",
                "Examples:",
                "  meridian scale apply shop.yaml",
                "  meridian scale apply shop.yaml --home eu --survive region"
            })
    private static final class Apply extends RemoteCommand {
        @Parameters(paramLabel = "FILE", description = "The target file, or - for standard input.")
        private Path file = Path.of("");

        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        private String placed(ClusterConnection cluster, String text) {
            try {
                return YamlTree.withKey(text, TargetResource.REGIONS, regions(cluster, Target.parse(text)));
            } catch (IllegalArgumentException e) {
                throw new Failure(String.valueOf(e.getMessage()), e);
            }
        }

        private List<String> regions(ClusterConnection cluster, Target target) {
            if (target.workload() instanceof ProcessSpec) {
                return TargetResource.regions(
                        target,
                        placement.resolve(cluster),
                        ApplicationApi.awaitSites(cluster).announced());
            }
            if (placement.survival().isPresent()) {
                throw new Failure("Only the process driver places instances: remove --survive.");
            }
            return placement.home().stream().toList();
        }

        @Override
        protected void run(ClusterConnection cluster) {
            ScaleApi.Applied applied =
                    ScaleApi.APPLY.send(cluster, placement.isGiven() ? placed(cluster, read(file)) : read(file));
            screen.print((applied.created() ? "Created" : "Updated") + " target \"" + applied.name() + "\" in "
                    + Formats.list(applied.regions()) + (applied.paused() ? ". It stays paused." : "."));
        }
    }

    @Command(
            description = "Lists the targets, with a line for each region.",
            footer = {"", "Examples:", "  meridian scale list"})
    private static final class ListAll extends RemoteCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        protected void run(ClusterConnection cluster) {
            ScaleApi.Status[] all = ScaleApi.LIST.send(cluster, true);
            switch (output) {
                case json -> screen.json(all);
                case text -> new StatusText(screen).list(Stream.of(all));
            }
        }
    }

    @Command(
            description = "Shows a target's signals, instances and last decisions.",
            footer = {"", "Examples:", "  meridian scale show shop", "  meridian scale show shop --file > shop.yaml"})
    private static final class Show extends Regional {
        @Option(
                names = "--output",
                paramLabel = "FORMAT",
                description = "text, or json with all decisions (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Option(names = "--file", description = "Print the file that was applied.")
        private boolean file;

        @Override
        protected void run(ClusterConnection cluster) {
            if (file) {
                screen.print(
                        Text.printableLines(ScaleApi.FILE.send(cluster, name).stripTrailing()));
                return;
            }
            ScaleApi.Details[] regions = ScaleApi.SHOW.send(cluster, selection());
            switch (output) {
                case json -> screen.json(regions);
                case text -> Stream.of(regions).forEach(new StatusText(screen)::show);
            }
        }
    }

    @Command(
            description = "Prints the newest output of a target's processes.",
            footer = {"", "Examples:", "  meridian scale logs shop --lines 20"})
    private static final class Logs extends Named {
        @Option(names = "--lines", paramLabel = "N", description = "At most this many (default: 200).")
        private int lines = 200;

        @Override
        protected void run(ClusterConnection cluster) {
            Stream.of(ScaleApi.LOGS.send(cluster, new ScaleApi.Tail(name, lines)))
                    .map(Text::printable)
                    .forEach(screen::print);
        }
    }

    @Command(
            description = "Sets a target's size, and pauses its autoscaling.",
            footer = {"", "Examples:", "  meridian scale set shop 5 --region eu"})
    private static final class SetSize extends Regional {
        @Parameters(index = "1", paramLabel = "SIZE", description = "From the target's min to its max.")
        private int size;

        @Override
        protected void run(ClusterConnection cluster) {
            ScaleApi.SET.send(cluster, new ScaleApi.Resize(selection(), size));
            screen.print("Set target \"" + name + "\" to " + size + ". It is paused until `meridian scale resume "
                    + name + "`.");
        }
    }

    @Command(
            description = "Keeps a target at its current size. Failed instances are still replaced.",
            footer = {"", "Examples:", "  meridian scale pause shop"})
    private static final class Pause extends Regional {
        @Override
        protected void run(ClusterConnection cluster) {
            ScaleApi.PAUSE.send(cluster, selection());
            screen.print("Paused target \"" + name + "\".");
        }
    }

    @Command(
            description = "Resumes a target's autoscaling.",
            footer = {"", "Examples:", "  meridian scale resume shop"})
    private static final class Resume extends Regional {
        @Override
        protected void run(ClusterConnection cluster) {
            ScaleApi.RESUME.send(cluster, selection());
            screen.print("Resumed target \"" + name + "\".");
        }
    }

    @Command(
            description = "Deletes a target. Its processes are stopped; other workloads keep their size.",
            footer = {"", "Examples:", "  meridian scale delete shop"})
    private static final class Delete extends Named {
        @Override
        protected void run(ClusterConnection cluster) {
            ScaleApi.DELETE.send(cluster, name);
            screen.print("Deleted target \"" + name + "\".");
        }
    }

    @Command(
            description = "Prints the JSON schema of target files.",
            footer = {"", "Examples:", "  meridian scale schema > target.schema.json"})
    private static final class Schema extends BaseCommand implements Runnable {
        @Override
        public void run() {
            screen.json(Target.schema());
        }
    }
}
