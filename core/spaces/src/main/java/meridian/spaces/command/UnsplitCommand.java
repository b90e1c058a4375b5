package meridian.spaces.command;

import meridian.command.ClusterConnection;
import meridian.spaces.SpaceKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Allows the shards on both sides of a split key to be merged once they are small.",
        footer = {"", "Examples:", "  meridian space unsplit events --at 2027/"})
final class UnsplitCommand extends SpaceCommand {
    @Parameters(paramLabel = "NAME", description = "The name of a sharded space.")
    private String name = "";

    @Option(
            names = "--at",
            paramLabel = "KEY",
            required = true,
            description = "A key that was given to split --at or create --split-at.")
    private String key = "";

    @Override
    protected void run(ClusterConnection cluster) {
        SpaceKind.UNSPLIT.send(cluster, new SpaceKind.Unsplit(name, key));
        screen.print("The shards at " + key + " will be merged once they have been small for spaces.merge-after.");
    }
}
