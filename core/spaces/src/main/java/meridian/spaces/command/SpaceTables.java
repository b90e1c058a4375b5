package meridian.spaces.command;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.command.Screen;
import meridian.spaces.GroupStatus;
import meridian.spaces.SpaceStatus;

/** Prints spaces as tables. */
final class SpaceTables {
    private SpaceTables() {}

    static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    static void list(Stream<SpaceStatus> spaces, Screen screen) {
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
                                orDash(space.group().home()),
                                orDash(space.survive()),
                                leader(space),
                                space.voters(),
                                space.tolerates(),
                                space.port() == 0 ? "-" : Integer.toString(space.port()),
                                space.readLeases() ? "on" : "-")))
                .toList());
    }

    private static String leader(SpaceStatus space) {
        if (space.group().leader().isEmpty()) {
            return isPaxos(space) ? "paxos" : "-";
        }
        return space.shards().size() > 1
                ? space.shards().size() + " shards"
                : space.group().leader() + " " + space.group().leaderRegion().orElse("");
    }

    private static boolean isPaxos(SpaceStatus space) {
        return space.group().paxos() != null;
    }

    /** Prints its shards, or each node's role in it. */
    static void show(SpaceStatus space, Screen screen) {
        if (!space.shards().isEmpty()) {
            shards(space, screen);
        } else {
            nodes(space, screen);
        }
        if (space.readLeases()) {
            screen.remark("Read leases are on.");
        }
    }

    static void shards(SpaceStatus space, Screen screen) {
        screen.table(
                "SHARD KEYS SIZE REQUESTS/S HOME LEADER REPLICAS STATE",
                space.shards().stream()
                        .map(shard -> List.of(
                                shard.number(),
                                shard.range(),
                                shard.bytes() < 0 ? "-" : Formats.bytes(shard.bytes()),
                                shard.requestsPerSecond(),
                                shard.group().home(),
                                orDash(shard.group().leader()),
                                String.join(" ", shard.group().nodes(GroupStatus.Replica::voter)),
                                shard.activity().isEmpty() ? "ready" : shard.activity())));
        screen.remark(
                space.group().spareVoters() < 0
                        ? "A shard has no majority."
                        : "Tolerates the loss of: " + space.tolerates() + ".");
    }

    private static void nodes(SpaceStatus space, Screen screen) {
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
                        space.group().replicas().stream()
                                .map(each -> List.of(
                                        each.node(),
                                        orDash(each.region()),
                                        role(space, each),
                                        each.ready() ? "yes" : "no",
                                        Long.toString(each.proposer().proposals()),
                                        each.proposer().proposals() == 0
                                                ? "-"
                                                : String.format(
                                                        Locale.ROOT,
                                                        "%.2f",
                                                        (double) each.proposer().rounds()
                                                                / each.proposer()
                                                                        .proposals()),
                                        Long.toString(each.proposer().conflicts()),
                                        Long.toString(each.proposer().failures()))))
                .map(row -> isPaxos(space) ? row : row.subList(0, 4))
                .toList());
        screen.remark("Tolerates the loss of: " + space.tolerates() + "."
                + (space.group().changesAcceptors() ? " An acceptor is being replaced." : "")
                + (space.move().isEmpty() ? "" : " It " + space.move() + "."));
    }

    private static String role(SpaceStatus space, GroupStatus.Replica replica) {
        if (isPaxos(space)) {
            return replica.voter() ? "acceptor" : "proposer";
        }
        if (replica.node().equals(space.group().leader())) {
            return "leader";
        }
        return replica.voter() ? "voter" : "learner";
    }
}
