package meridian.spaces.command;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.command.ClusterConnection;
import meridian.command.Waiting;
import meridian.spaces.GroupStatus;
import meridian.spaces.SpaceKind;
import meridian.spaces.SpaceStatus;
import meridian.spaces.Spaces;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Moves the leader and voters of a space or a shard to another home region, while it is in use.",
        footer = {
            "",
            "Examples:",
            "  meridian space move orders --home eu",
            "  meridian space move bank --shard-of us/ --home us"
        })
final class MoveCommand extends SpaceCommand {
    @Mixin
    private final Waiting waiting = new Waiting();

    @Parameters(paramLabel = "NAME", description = "The space's name.")
    private String name = "";

    @Option(
            names = "--home",
            paramLabel = "REGION",
            required = true,
            description = "The leader's region; for the default space '' allows any.")
    private String home = "";

    @Option(names = "--shard-of", paramLabel = "KEY", description = "Move only the shard that has this key.")
    private String key = "";

    private static String describe(String home) {
        return home.isEmpty() ? " has no home now." : " moves to " + home + ".";
    }

    @Override
    protected void run(ClusterConnection cluster) {
        SpaceKind.MOVE.send(cluster.waiting(STEP_TIMEOUT), new SpaceKind.Move(name, home, key));
        if (waiting.isSkipped() || home.isEmpty()) {
            screen.remark((key.isEmpty() ? "Space " : "A shard of ") + name + describe(home));
        } else if (key.isEmpty()) {
            SpaceTables.list(Stream.of(follow(cluster, name, waiting, this::pendingInAll)), screen);
        } else {
            SpaceTables.shards(follow(cluster, name, waiting, space -> pending(shardOfKey(space))), screen);
        }
    }

    private GroupStatus shardOfKey(SpaceStatus space) {
        return space.shards().stream()
                .filter(shard -> shard.start().compareTo(Bytes.utf8(key)) <= 0)
                .toList()
                .getLast()
                .group();
    }

    private Optional<String> pendingInAll(SpaceStatus space) {
        List<String> pending = space.groups().stream()
                .flatMap(group -> pending(group).stream())
                .toList();
        return pending.size() > 1
                ? Optional.of("has " + pending.size() + " shards to move")
                : pending.stream().findFirst();
    }

    private Optional<String> pending(GroupStatus group) {
        if (!group.home().equals(home) || (group.wanted().isEmpty() && !name.equals(Spaces.DEFAULT))) {
            return Optional.of("is waiting for its placement");
        }
        return group.move()
                .or(() -> Optional.of("is transferring its leadership").filter(_ -> !group.ledFromHome()));
    }
}
