package meridian.spaces.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.api.Item;
import meridian.api.ResourceClient;
import meridian.api.ResourceCommands;
import meridian.base.Poll;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Waiting;
import meridian.component.ImpactReport;
import meridian.server.Json;
import meridian.spaces.GroupStatus;
import meridian.spaces.SpaceKind;
import meridian.spaces.SpaceStatus;
import meridian.spaces.Survey;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for spaces and regions. */
public abstract class SpaceCommand extends RemoteCommand {

    private static final Duration READY_MAX = Duration.ofSeconds(20);
    static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);

    public static CommandEntry group() {
        return CommandEntry.group(
                "space",
                "Manages spaces: key placement and survival goals.",
                () -> new ResourceCommands<>(SpaceKind.KIND, "space", "orders")
                        .table((items, screen) ->
                                SpaceTables.list(items.stream().map(Item::observed), screen))
                        .details((item, screen) -> SpaceTables.show(item.observed(), screen))
                        .created((item, screen, _, _) -> SpaceTables.list(Stream.of(item.observed()), screen))
                        .examples(
                                "create",
                                "--home us --survive region",
                                "--home eu --survive zone --port 2479",
                                "--sharded --split-at m",
                                "--kind paxos")
                        .examples("set", "--read-leases", "--no-read-leases")
                        .with(
                                CommandEntry.of("split", () -> new SplitCommand()),
                                CommandEntry.of("unsplit", () -> new UnsplitCommand()),
                                CommandEntry.of("move", () -> new MoveCommand())));
    }

    /** Shows what is pending until nothing is, and returns the last status. */
    final SpaceStatus follow(
            ClusterConnection cluster, String name, Waiting waiting, Function<SpaceStatus, Optional<String>> progress) {
        return waiting.follow(
                () -> new ResourceClient<>(SpaceKind.KIND, cluster).get(name).observed(),
                space -> progress.apply(space).map(text -> "Space " + name + " " + text + "."),
                STEP_TIMEOUT,
                screen);
    }

    /** {@code region list}. */
    @Command(
            description = "Lists the regions and the impact of losing each.",
            footer = {"", "Examples:", "  meridian region list"})
    public static final class ListRegions extends SpaceCommand {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            Poll.until(READY_MAX, () -> SpaceKind.SURVEY.send(cluster).knowsRegions());
            Survey survey = SpaceKind.SURVEY.send(cluster);
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("REGION", "NODES UP", "ROUND TRIPS", "LEADS", "SPACES THAT WOULD STOP"));
            survey.regions().forEach(region -> rows.add(row(region, survey)));
            ImpactReport impact = ImpactReport.fetch(
                    cluster, survey.regions().stream().map(Survey.Region::name).toList());
            output.print(() -> ((ObjectNode) Json.tree(survey)).set("impact", Json.tree(impact.groups())), () -> {
                screen.table(rows);
                ImpactTable.print(impact, screen);
            });
        }

        private static List<String> row(Survey.Region region, Survey survey) {
            String name = region.name();
            String trips = region.roundTripMillis().entrySet().stream()
                    .filter(each -> !each.getKey().equals(name))
                    .map(each -> each.getKey() + " " + Math.round(each.getValue()) + " ms")
                    .collect(Collectors.joining(", "));
            return List.of(
                    name,
                    region.up() + " of " + region.nodes(),
                    SpaceTables.orDash(trips),
                    names(survey, group -> group.leaderRegion().equals(Optional.of(name))),
                    names(
                            survey,
                            group -> group.spareVoters() >= 0
                                    && !group.canLose().contains(name)
                                    && group.replicas().stream()
                                            .anyMatch(
                                                    replica -> replica.region().equals(name))));
        }

        private static String names(Survey survey, Predicate<GroupStatus> wanted) {
            return SpaceTables.orDash(survey.spaces().stream()
                    .filter(space -> wanted.test(space.group()))
                    .map(SpaceStatus::name)
                    .collect(Collectors.joining(", ")));
        }
    }
}
