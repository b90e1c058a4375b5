package meridian.spaces.command;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.command.Screen;
import meridian.component.Formats;
import meridian.spaces.SpaceKind;

/** Prints spaces as tables. */
final class SpaceTables {
    private SpaceTables() {}

    static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    static void list(Stream<SpaceKind.Status> spaces, Screen screen) {
        screen.table(Stream.concat(
                        Stream.of(List.of(
                                "SPACE",
                                "HOME",
                                "SURVIVES",
                                "LEADER",
                                "VOTERS",
                                "TOLERATES LOSS OF",
                                "PORT",
                                "READ LEASES")),
                        spaces.map(space -> List.of(
                                space.name(),
                                orDash(space.home()),
                                orDash(space.survive()),
                                leader(space),
                                space.voters(),
                                space.canLose(),
                                space.port() == 0 ? "-" : Integer.toString(space.port()),
                                space.readLeases() ? "on" : "-")))
                .toList());
    }

    private static String leader(SpaceKind.Status space) {
        if (space.leader().isEmpty()) {
            return isPaxos(space) ? "paxos" : "-";
        }
        return space.shards().size() > 1
                ? space.shards().size() + " shards"
                : space.leader() + " " + space.leaderRegion();
    }

    private static boolean isPaxos(SpaceKind.Status space) {
        return space.kind().equals("paxos");
    }

    /** Prints its shards, or each node's role in it. */
    static void show(SpaceKind.Status space, Screen screen) {
        if (space.copies() > 0) {
            shards(space, screen);
        } else {
            nodes(space, screen);
        }
        if (space.readLeases()) {
            screen.remark("Read leases are on.");
        }
    }

    static void shards(SpaceKind.Status space, Screen screen) {
        screen.table(
                "SHARD KEYS SIZE REQUESTS/S HOME LEADER REPLICAS STATE",
                space.shards().stream()
                        .map(shard -> List.of(
                                shard.number(),
                                shard.range(),
                                shard.bytes() < 0 ? "-" : Formats.bytes(shard.bytes()),
                                shard.requestsPerSecond(),
                                shard.home(),
                                orDash(shard.leader()),
                                String.join(" ", shard.voters()),
                                shard.activity().isEmpty() ? "ready" : shard.activity())));
        screen.remark(
                space.spareVoters() < 0
                        ? "A shard has no majority."
                        : "Tolerates the loss of: " + space.canLose() + ".");
    }

    private static void nodes(SpaceKind.Status space, Screen screen) {
        screen.table(Stream.concat(
                        Stream.of(List.of(
                                "NODE",
                                "REGION",
                                "ROLE",
                                "READY",
                                "WRITES",
                                "ROUND TRIPS EACH",
                                "CONFLICTS",
                                "FAILED")),
                        space.replicas().stream()
                                .map(each -> List.of(
                                        each.node(),
                                        orDash(each.region()),
                                        role(space, each),
                                        each.ready() ? "yes" : "no",
                                        Long.toString(each.proposals()),
                                        each.proposals() == 0
                                                ? "-"
                                                : String.format(
                                                        Locale.ROOT, "%.2f", (double) each.rounds() / each.proposals()),
                                        Long.toString(each.conflicts()),
                                        Long.toString(each.failures()))))
                .map(row -> isPaxos(space) ? row : row.subList(0, 4))
                .toList());
        screen.remark("Tolerates the loss of: " + space.canLose() + "."
                + (space.joint() ? " An acceptor is being replaced." : "")
                + (space.move().isEmpty() ? "" : " It " + space.move() + "."));
    }

    private static String role(SpaceKind.Status space, SpaceKind.Replica replica) {
        if (isPaxos(space)) {
            return replica.voter() ? "acceptor" : "proposer";
        }
        if (replica.node().equals(space.leader())) {
            return "leader";
        }
        return replica.voter() ? "voter" : "learner";
    }
}
