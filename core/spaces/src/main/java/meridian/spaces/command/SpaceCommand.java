package meridian.spaces.command;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.base.Machine;
import meridian.cluster.VoterPlacement;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.OutputFormat;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.component.Formats;
import meridian.component.ImpactReport;
import meridian.component.application.PlacementOptions;
import meridian.protocol.CreateSpaceRequest;
import meridian.protocol.DeleteSpaceRequest;
import meridian.protocol.RegionStatus;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.ShardStatus;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SurveyRequest;
import meridian.protocol.SurveyResponse;
import meridian.server.Json;
import meridian.spaces.SpaceHealthText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, shows and deletes spaces. */
public abstract class SpaceCommand extends RemoteCommand {
    static final String READ_LEASES =
            "Serve linearizable reads at home without a round trip to other regions. Trusts the rate of the nodes' clocks.";

    private static final Duration READY_MAX = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

    public static CommandEntry group() {
        return CommandEntry.group(
                "space",
                "Manages spaces: key placement and survival goals.",
                () -> List.of(
                        CommandEntry.of("create", () -> new Create()),
                        CommandEntry.of("list", () -> new ListSpaces()),
                        CommandEntry.of("show", () -> new Show()),
                        CommandEntry.of("split", () -> new SplitCommand()),
                        CommandEntry.of("move", () -> new MoveCommand()),
                        CommandEntry.of("alter", () -> new AlterCommand()),
                        CommandEntry.of("delete", () -> new Delete())));
    }

    /** Shows what is pending until nothing is. */
    final SpaceStatus follow(ClusterConnection cluster, String name, Function<SpaceStatus, Optional<String>> progress) {
        String shown = "";
        for (long changed = 0; ; LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
            SpaceStatus space = find(cluster, name);
            Optional<String> pending = progress.apply(space);
            if (pending.isEmpty()) {
                return space;
            }
            if (!pending.get().equals(shown)) {
                shown = pending.get();
                changed = Machine.ticker().nanos();
                screen.remark("Space " + name + " " + shown + ".");
            } else if (Machine.ticker().since(changed).compareTo(STEP_TIMEOUT) > 0) {
                throw new Failure("There is no progress, but what was accepted stays in effect. See: " + Screen.COMMAND
                        + " space show " + name);
            }
        }
    }

    final void showShards(SpaceStatus space) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("SHARD", "KEYS", "SIZE", "REQUESTS/S", "HOME", "LEADER", "REPLICAS", "STATE"));
        for (ShardStatus shard : space.getShardsList()) {
            String activity = SpaceHealthText.activity(shard);
            rows.add(List.of(
                    Integer.toString(shard.getNumber()),
                    SpaceHealthText.range(shard, space),
                    shard.getSizeBytes() < 0 ? "-" : Formats.bytes(shard.getSizeBytes()),
                    Long.toString(shard.getRequestsPerSecond()),
                    shard.getGroup().getHome(),
                    orDash(shard.getGroup().getLeader()),
                    String.join(" ", SpaceHealthText.nodes(shard.getGroup(), ReplicaStatus::getVoter)),
                    activity.isEmpty() ? "ready" : activity));
        }
        screen.table(rows);
        screen.remark(
                space.getSpareVoters() < 0
                        ? "A shard has no majority."
                        : "Tolerates the loss of: " + SpaceHealthText.canLose(space) + ".");
    }

    static boolean isLedFromHome(SpaceStatus group) {
        return SpaceHealthText.leader(group)
                .filter(leader -> leader.getRegion().equals(group.getHome()))
                .isPresent();
    }

    static SurveyResponse survey(ClusterConnection cluster) {
        return cluster.spaces().survey(SurveyRequest.getDefaultInstance());
    }

    /** Returns the last survey, even if the condition is not met before the timeout. */
    private static SurveyResponse await(ClusterConnection cluster, Predicate<SurveyResponse> wanted) {
        long begin = Machine.ticker().nanos();
        SurveyResponse survey = survey(cluster);
        while (!wanted.test(survey) && Machine.ticker().since(begin).compareTo(READY_MAX) < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            survey = survey(cluster);
        }
        return survey;
    }

    /** Nodes announce their sites shortly after their first start. */
    static SurveyResponse awaitRegions(ClusterConnection cluster) {
        return await(
                cluster,
                survey -> survey.getSpaces(0).getReplicasList().stream()
                        .noneMatch(each -> each.getReady() && each.getRegion().isEmpty()));
    }

    static SpaceStatus find(ClusterConnection cluster, String name) {
        return survey(cluster).getSpacesList().stream()
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> Status.FAILED_PRECONDITION
                        .withDescription("meridian: there is no space " + name)
                        .asRuntimeException());
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    final void show(List<SpaceStatus> spaces) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("SPACE", "HOME", "SURVIVES", "LEADER", "VOTERS", "TOLERATES LOSS OF", "PORT", "READ LEASES"));
        for (SpaceStatus space : spaces) {
            rows.add(List.of(
                    space.getName(),
                    orDash(space.getHome()),
                    orDash(space.getSurvive()),
                    SpaceHealthText.leader(space)
                            .map(each -> space.getShardsCount() > 1
                                    ? space.getShardsCount() + " shards"
                                    : each.getNode() + " " + each.getRegion())
                            .orElse(space.hasPaxos() ? "paxos" : "-"),
                    SpaceHealthText.voters(space),
                    SpaceHealthText.canLose(space),
                    space.getPort() == 0 ? "-" : Integer.toString(space.getPort()),
                    space.getReadLeases() ? "on" : "-"));
        }
        screen.table(rows);
    }

    @Command(
            description = "Creates a keyspace with its own replication group.",
            footer = {
                "",
                "Examples:",
                "  meridian space create orders --home us --survive region",
                "  meridian space create stock --home eu --survive zone --port 2479",
                "  meridian space create events --sharded --split-at m",
                "  meridian space create carts --kind paxos"
            })
    static final class Create extends SpaceCommand {
        @Parameters(paramLabel = "NAME", description = "The space's name.")
        private String name = "";

        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        @Option(names = "--port", paramLabel = "PORT", description = "A dedicated port, for plain etcd clients.")
        private int port;

        @Option(
                names = "--quota-mib",
                paramLabel = "N",
                description = "Size quota (default: that of the default space; none if sharded).")
        private int quota;

        @Option(
                names = "--kind",
                paramLabel = "KIND",
                description = "raft, with all of etcd's API, or paxos: single keys, no leader (default: raft).")
        private String kind = "raft";

        @Option(
                names = "--sharded",
                description = "Divide the keys among several groups as they grow. There are no leases or locks.")
        private boolean sharded;

        @Option(
                names = "--split-at",
                paramLabel = "KEY",
                description = "The first key of a further shard; may be repeated.")
        private List<String> splitKeys = List.of();

        @Option(
                names = "--copies",
                paramLabel = "N",
                description =
                        "Replicas of each key: 3 or 5, or 1 with --survive none (default: 3 if sharded, else one on every node).")
        private int copies;

        @Option(names = "--read-leases", description = READ_LEASES)
        private boolean readLeases;

        @Override
        protected void run(ClusterConnection cluster) {
            awaitRegions(cluster);
            VoterPlacement wanted = placement.resolve(cluster);
            cluster.spaces()
                    .createSpace(CreateSpaceRequest.newBuilder()
                            .setName(name)
                            .setHome(wanted.home())
                            .setSurvive(wanted.survival().word())
                            .setSharded(sharded)
                            .setCopies(copies)
                            .setReadLeases(readLeases)
                            .addAllSplitKeys(splitKeys.stream()
                                    .map(ByteString::copyFromUtf8)
                                    .toList())
                            .setPort(port)
                            .setKind(kind)
                            .setQuotaBytes((long) quota << 20)
                            .build());
            show(awaitServed(cluster, name));
        }

        static List<SpaceStatus> awaitServed(ClusterConnection cluster, String name) {
            return named(
                    name,
                    await(cluster, survey -> named(name, survey).stream().anyMatch(space -> isServed(space, survey))));
        }

        private static List<SpaceStatus> named(String name, SurveyResponse survey) {
            return survey.getSpacesList().stream()
                    .filter(each -> each.getName().equals(name))
                    .toList();
        }

        /** Served from its home region, and by all nodes that are up. */
        private static boolean isServed(SpaceStatus space, SurveyResponse survey) {
            if (space.getCopies() > 0) {
                return space.getShardsList().stream()
                        .allMatch(shard -> isLedFromHome(shard.getGroup())
                                && SpaceHealthText.activity(shard).isEmpty());
            }
            return (space.hasPaxos() || isLedFromHome(space))
                    && space.getReplicasList().stream()
                                    .filter(ReplicaStatus::getReady)
                                    .count()
                            >= survey.getRegionsList().stream()
                                    .mapToInt(RegionStatus::getNodesUp)
                                    .sum();
        }
    }

    @Command(
            description = "Lists the spaces and their current fault tolerance.",
            footer = {"", "Examples:", "  meridian space list"})
    static final class ListSpaces extends SpaceCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        protected void run(ClusterConnection cluster) {
            switch (output) {
                case json -> screen.json(SpaceHealthText.json(survey(cluster)));
                case text -> show(survey(cluster).getSpacesList());
            }
        }
    }

    @Command(
            description = "Shows a space's shards or each node's role in it, and the write cost in a Paxos space.",
            footer = {"", "Examples:", "  meridian space show carts"})
    static final class Show extends SpaceCommand {
        @Parameters(paramLabel = "NAME", description = "The space's name.")
        private String name = "";

        @Override
        protected void run(ClusterConnection cluster) {
            SpaceStatus space = find(cluster, name);
            if (space.getCopies() > 0) {
                showShards(space);
            } else {
                showNodes(space);
            }
            if (space.getReadLeases()) {
                screen.remark("Read leases are on.");
            }
        }

        private void showNodes(SpaceStatus space) {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("NODE", "REGION", "ROLE", "READY", "WRITES", "ROUND TRIPS EACH", "CONFLICTS", "FAILED"));
            space.getReplicasList()
                    .forEach(each -> rows.add(List.of(
                            each.getNode(),
                            orDash(each.getRegion()),
                            role(space, each),
                            each.getReady() ? "yes" : "no",
                            Long.toString(each.getProposals()),
                            each.getProposals() == 0
                                    ? "-"
                                    : String.format(
                                            Locale.ROOT, "%.2f", (double) each.getRounds() / each.getProposals()),
                            Long.toString(each.getConflicts()),
                            Long.toString(each.getFailures()))));
            screen.table(
                    space.hasPaxos()
                            ? rows
                            : rows.stream().map(row -> row.subList(0, 4)).toList());
            screen.remark("Tolerates the loss of: " + SpaceHealthText.canLose(space) + "."
                    + (space.getPaxos().getJoint() ? " An acceptor is being replaced." : "")
                    + SpaceHealthText.move(space)
                            .map(move -> " It " + move + ".")
                            .orElse(""));
        }

        private static String role(SpaceStatus space, ReplicaStatus replica) {
            if (space.hasPaxos()) {
                return replica.getVoter() ? "acceptor" : "proposer";
            }
            if (replica.getNode().equals(space.getLeader())) {
                return "leader";
            }
            return replica.getVoter() ? "voter" : "learner";
        }
    }

    @Command(
            description = "Deletes a space with all its keys.",
            footer = {"", "Examples:", "  meridian space delete orders"})
    static final class Delete extends SpaceCommand {
        @Parameters(paramLabel = "NAME", description = "The space's name.")
        private String name = "";

        @Override
        protected void run(ClusterConnection cluster) {
            cluster.spaces()
                    .deleteSpace(DeleteSpaceRequest.newBuilder().setName(name).build());
            screen.remark("Deleted " + name + ".");
        }
    }

    /** {@code region list}. */
    @Command(
            description = "Lists the regions and the impact of losing each.",
            footer = {"", "Examples:", "  meridian region list"})
    public static final class ListRegions extends SpaceCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        protected void run(ClusterConnection cluster) {
            SurveyResponse survey = awaitRegions(cluster);
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("REGION", "NODES UP", "ROUND TRIPS", "LEADS", "SPACES THAT WOULD STOP"));
            survey.getRegionsList().forEach(region -> rows.add(row(region, survey)));
            ImpactReport impact = ImpactReport.fetch(
                    cluster,
                    survey.getRegionsList().stream().map(RegionStatus::getName).toList());
            switch (output) {
                case json -> screen.json(SpaceHealthText.json(survey).set("impact", Json.tree(impact.groups())));
                case text -> {
                    screen.table(rows);
                    ImpactTable.print(impact, screen);
                }
            }
        }

        private static List<String> row(RegionStatus region, SurveyResponse survey) {
            String name = region.getName();
            String trips = region.getRoundTripMillisMap().entrySet().stream()
                    .filter(each -> !each.getKey().equals(name))
                    .map(each -> each.getKey() + " " + Math.round(each.getValue()) + " ms")
                    .collect(Collectors.joining(", "));
            return List.of(
                    name,
                    region.getNodesUp() + " of " + region.getNodes(),
                    orDash(trips),
                    names(
                            survey,
                            space -> SpaceHealthText.leader(space)
                                    .filter(leader -> leader.getRegion().equals(name))
                                    .isPresent()),
                    names(
                            survey,
                            space -> space.getSpareVoters() >= 0
                                    && !space.getCanLoseList().contains(name)));
        }

        private static String names(SurveyResponse survey, Predicate<SpaceStatus> wanted) {
            return orDash(survey.getSpacesList().stream()
                    .filter(wanted)
                    .map(SpaceStatus::getName)
                    .collect(Collectors.joining(", ")));
        }
    }
}
