package meridian.spaces.command;

import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.base.Machine;
import meridian.command.ClusterConnection;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.OutputFormat;
import meridian.command.Remote;
import meridian.command.Screen;
import meridian.protocol.CreateSpaceRequest;
import meridian.protocol.DeleteSpaceRequest;
import meridian.protocol.RegionStatus;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.SetHomeRequest;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SurveyRequest;
import meridian.protocol.SurveyResponse;
import meridian.spaces.SpaceHealthText;
import meridian.spaces.Spaces;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, shows and deletes spaces. */
public abstract class SpaceCommand implements Callable<Integer> {
    private static final Duration READY_MAX = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Mixin
    private final Remote remote;

    final Screen screen;

    private SpaceCommand(CommandContext context) {
        this.remote = context.remote();
        this.screen = context.screen();
    }

    public static CommandEntry group(CommandContext context) {
        return CommandEntry.group(
                "space",
                "Manages spaces: key placement and survival goals.",
                () -> List.of(
                        CommandEntry.of("create", () -> new Create(context)),
                        CommandEntry.of("list", () -> new ListSpaces(context)),
                        CommandEntry.of("show", () -> new Show(context)),
                        CommandEntry.of("move", () -> new Move(context, false)),
                        CommandEntry.of("alter", () -> new CommandLine(new Move(context, true)).setCommandName("alter"))
                                .hidden(),
                        CommandEntry.of("delete", () -> new Delete(context))));
    }

    abstract void run(ClusterConnection cluster);

    @Override
    public Integer call() {
        return remote.with(cluster -> {
            run(cluster);
            return ExitCode.OK;
        });
    }

    private static SurveyResponse survey(ClusterConnection cluster) {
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
    private static SurveyResponse awaitRegions(ClusterConnection cluster) {
        return await(
                cluster,
                survey -> survey.getSpaces(0).getReplicasList().stream()
                        .noneMatch(each -> each.getReady() && each.getRegion().isEmpty()));
    }

    private static SpaceStatus find(ClusterConnection cluster, String name) {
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
        rows.add(List.of("SPACE", "HOME", "SURVIVES", "LEADER", "VOTERS", "TOLERATES LOSS OF", "PORT"));
        for (SpaceStatus space : spaces) {
            rows.add(List.of(
                    space.getName(),
                    orDash(space.getHome()),
                    orDash(space.getSurvive()),
                    SpaceHealthText.leader(space)
                            .map(each -> each.getNode() + " " + each.getRegion())
                            .orElse(space.hasPaxos() ? "paxos" : "-"),
                    SpaceHealthText.voters(space),
                    SpaceHealthText.canLose(space),
                    space.getPort() == 0 ? "-" : Integer.toString(space.getPort())));
        }
        screen.table(rows);
    }

    @Command(
            name = "create",
            description = "Creates a keyspace with its own replication group.",
            footer = {
                "",
                "Examples:",
                "  meridian space create orders --home us --survive region",
                "  meridian space create stock --home eu --survive zone --port 2479",
                "  meridian space create carts --kind paxos"
            })
    static final class Create extends SpaceCommand {
        @Parameters(paramLabel = "NAME", description = "The space's name.")
        private String name = "";

        @Option(
                names = "--home",
                paramLabel = "REGION",
                description = "The leader's region (default: that of the contacted node).")
        private String home = "";

        @Option(
                names = "--survive",
                paramLabel = "LOSS",
                description =
                        "The failure to survive: region, zone or none (default: region where there are three, else zone).")
        private @Nullable String survive;

        @Option(names = "--port", paramLabel = "PORT", description = "A dedicated port, for plain etcd clients.")
        private int port;

        @Option(
                names = "--quota-mib",
                paramLabel = "N",
                description = "Size quota (default: that of the default space).")
        private int quota;

        @Option(
                names = "--kind",
                paramLabel = "KIND",
                description = "raft, with all of etcd's API, or paxos: single keys, no leader (default: raft).")
        private String kind = "raft";

        Create(CommandContext context) {
            super(context);
        }

        @Override
        void run(ClusterConnection cluster) {
            String usual = awaitRegions(cluster).getRegionsCount() < 3 ? "zone" : "region";
            cluster.spaces()
                    .createSpace(CreateSpaceRequest.newBuilder()
                            .setName(name)
                            .setHome(home)
                            .setSurvive(survive == null ? usual : survive)
                            .setPort(port)
                            .setKind(kind)
                            .setQuotaBytes((long) quota << 20)
                            .build());
            show(created(await(
                    cluster, survey -> created(survey).stream().anyMatch(space -> isServed(space, survey)))));
        }

        private List<SpaceStatus> created(SurveyResponse survey) {
            return survey.getSpacesList().stream()
                    .filter(each -> each.getName().equals(name))
                    .toList();
        }

        /** Served from its home region, and by all nodes that are up. */
        private static boolean isServed(SpaceStatus space, SurveyResponse survey) {
            return (space.hasPaxos()
                            || SpaceHealthText.leader(space)
                                    .filter(leader -> leader.getRegion().equals(space.getHome()))
                                    .isPresent())
                    && space.getReplicasList().stream()
                                    .filter(ReplicaStatus::getReady)
                                    .count()
                            >= survey.getRegionsList().stream()
                                    .mapToInt(RegionStatus::getNodesUp)
                                    .sum();
        }
    }

    @Command(
            name = "list",
            description = "Lists the spaces and their current fault tolerance.",
            footer = {"", "Examples:", "  meridian space list"})
    static final class ListSpaces extends SpaceCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        ListSpaces(CommandContext context) {
            super(context);
        }

        @Override
        void run(ClusterConnection cluster) {
            switch (output) {
                case json -> screen.json(SpaceHealthText.json(survey(cluster)));
                case text -> show(survey(cluster).getSpacesList());
            }
        }
    }

    @Command(
            name = "show",
            description = "Shows each node's role in a space, and the write cost in a Paxos space.",
            footer = {"", "Examples:", "  meridian space show carts"})
    static final class Show extends SpaceCommand {
        @Parameters(paramLabel = "NAME", description = "The space's name.")
        private String name = "";

        Show(CommandContext context) {
            super(context);
        }

        @Override
        void run(ClusterConnection cluster) {
            SpaceStatus space = find(cluster, name);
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
            name = "move",
            description = "Moves a space's leader and voters to another home region, while it is in use.",
            footer = {"", "Examples:", "  meridian space move orders --home eu"})
    static final class Move extends SpaceCommand {
        private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

        @Option(names = "--detach", description = "Do not wait until it has moved.")
        private boolean detach;

        @Parameters(paramLabel = "NAME", description = "The space's name.")
        private String name = "";

        @Option(
                names = "--home",
                paramLabel = "REGION",
                required = true,
                description = "The leader's region; for the default space '' allows any.")
        private String home = "";

        Move(CommandContext context, boolean detach) {
            super(context);
            this.detach = detach;
        }

        @Override
        void run(ClusterConnection cluster) {
            awaitRegions(cluster);
            cluster.spaces()
                    .setHome(SetHomeRequest.newBuilder()
                            .setName(name)
                            .setHome(home)
                            .build());
            if (detach || home.isEmpty()) {
                screen.remark("Space " + name + (home.isEmpty() ? " has no home now." : " moves to " + home + "."));
            } else {
                show(List.of(follow(cluster)));
            }
        }

        private SpaceStatus follow(ClusterConnection cluster) {
            String shown = "";
            for (long changed = 0; ; LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
                SpaceStatus space = find(cluster, name);
                Optional<String> pending = pending(space);
                if (pending.isEmpty()) {
                    return space;
                }
                if (!pending.get().equals(shown)) {
                    shown = pending.get();
                    changed = Machine.ticker().nanos();
                    screen.remark("Space " + name + " " + shown + ".");
                } else if (Machine.ticker().since(changed).compareTo(STEP_TIMEOUT) > 0) {
                    throw new Failure("The move makes no progress, but stays in effect. See: " + Screen.COMMAND
                            + " space show " + name);
                }
            }
        }

        private Optional<String> pending(SpaceStatus space) {
            if (!space.getHome().equals(home) || (space.getWantedVotersCount() == 0 && !name.equals(Spaces.DEFAULT))) {
                return Optional.of("is waiting for its placement");
            }
            boolean atHome = SpaceHealthText.leader(space)
                    .filter(leader -> leader.getRegion().equals(home))
                    .isPresent();
            return SpaceHealthText.move(space)
                    .or(() -> atHome ? Optional.empty() : Optional.of("is transferring its leadership"));
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a space with all its keys.",
            footer = {"", "Examples:", "  meridian space delete orders"})
    static final class Delete extends SpaceCommand {
        @Parameters(paramLabel = "NAME", description = "The space's name.")
        private String name = "";

        Delete(CommandContext context) {
            super(context);
        }

        @Override
        void run(ClusterConnection cluster) {
            cluster.spaces()
                    .deleteSpace(DeleteSpaceRequest.newBuilder().setName(name).build());
            screen.remark("Deleted " + name + ".");
        }
    }

    /** {@code region list}. */
    @Command(
            name = "list",
            description = "Lists the regions and the impact of losing each.",
            footer = {"", "Examples:", "  meridian region list"})
    public static final class ListRegions extends SpaceCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        public ListRegions(CommandContext context) {
            super(context);
        }

        @Override
        void run(ClusterConnection cluster) {
            SurveyResponse survey = awaitRegions(cluster);
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("REGION", "NODES UP", "ROUND TRIPS", "LEADS", "WOULD STOP WITHOUT IT"));
            survey.getRegionsList().forEach(region -> rows.add(row(region, survey)));
            switch (output) {
                case json -> screen.json(SpaceHealthText.json(survey));
                case text -> screen.table(rows);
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
