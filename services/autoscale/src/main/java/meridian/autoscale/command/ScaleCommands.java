package meridian.autoscale.command;

import meridian.api.PlacementOptions;
import meridian.api.ResourceCommands;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.TargetKind;
import meridian.autoscale.spec.Target;
import meridian.base.Formats;
import meridian.command.ApiCommand;
import meridian.command.BaseCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.InputFile;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code meridian scale}. */
public final class ScaleCommands {
    private ScaleCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                        "scale",
                        "Scales workloads with their load.",
                        () -> new ResourceCommands<>(TargetKind.KIND, "scale", "shop")
                                .table((items, screen) -> new StatusText(screen)
                                        .list(items.stream()
                                                .flatMap(item -> item.observed().regions().stream())
                                                .map(ScaleApi.Details::status)))
                                .details((item, screen) ->
                                        item.observed().regions().forEach(new StatusText(screen)::show))
                                .examples("create", "-f shop.yaml")
                                .examples("set", "--max 20")
                                .with(
                                        CommandEntry.of("apply", () -> new Apply()),
                                        ApiCommand.read(
                                                "file",
                                                ScaleApi.FILE,
                                                "scale file shop > shop.yaml",
                                                (text, screen) ->
                                                        screen.print(Text.printableLines(text.stripTrailing()))),
                                        ApiCommand.lines("logs", ScaleApi.LOGS, "scale logs shop --lines 20"),
                                        ApiCommand.change(
                                                "resize",
                                                ScaleApi.RESIZE,
                                                "scale resize shop 5 --region eu",
                                                resize ->
                                                        "Set target \"%1$s\" to %2$d. It is paused until `meridian scale resume %1$s`."
                                                                .formatted(resize.name(), resize.size())),
                                        ApiCommand.change(
                                                "pause",
                                                ScaleApi.PAUSE,
                                                "scale pause shop",
                                                target -> "Paused target \"" + target.name() + "\"."),
                                        ApiCommand.change(
                                                "resume",
                                                ScaleApi.RESUME,
                                                "scale resume shop",
                                                target -> "Resumed target \"" + target.name() + "\"."),
                                        CommandEntry.of("schema", () -> new Schema())))
                .suggestedFor("autoscale");
    }

    @Command(
            description = "Creates or updates the target that a file names.",
            footer = {
                "",
                "Examples:",
                "  meridian scale apply shop.yaml",
                "  meridian scale apply shop.yaml --home eu --survive region"
            })
    private static final class Apply extends RemoteCommand {
        @Mixin
        private final InputFile file = new InputFile();

        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        @Override
        protected void run(ClusterConnection cluster) {
            ScaleApi.Applied applied = ScaleApi.APPLY.send(
                    cluster, new ScaleApi.File(read(file.path()), placement.home(), placement.survive()));
            screen.print((applied.created() ? "Created" : "Updated") + " target \"" + applied.name() + "\" in "
                    + Formats.list(applied.regions()) + (applied.paused() ? ". It stays paused." : "."));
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
