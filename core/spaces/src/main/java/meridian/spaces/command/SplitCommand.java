package meridian.spaces.command;

import java.util.Optional;
import meridian.command.ClusterConnection;
import meridian.command.Waiting;
import meridian.spaces.SpaceKind;
import meridian.spaces.SpaceStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Splits a shard in two, while it is in use.",
        footer = {"", "Examples:", "  meridian space split events --at 2027/", "  meridian space split events"})
final class SplitCommand extends SpaceCommand {
    @Parameters(paramLabel = "NAME", description = "The name of a sharded space.")
    private String name = "";

    @Option(
            names = "--at",
            paramLabel = "KEY",
            description = "The first key of the upper half (default: the median of the largest shard).")
    private String key = "";

    @Mixin
    private final Waiting waiting = new Waiting();

    @Override
    protected void run(ClusterConnection cluster) {
        int before = SpaceKind.SPLIT.send(cluster.waiting(STEP_TIMEOUT), new SpaceKind.Split(name, key));
        SpaceTables.shards(
                follow(
                        cluster,
                        name,
                        waiting,
                        space -> Optional.of("is splitting a shard")
                                .filter(_ -> space.shards().size() <= before
                                        || space.shards().stream().anyMatch(SpaceStatus.Shard::splitting))),
                screen);
    }
}
