package meridian.spaces.command;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Poll;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Waiting;
import meridian.component.ImpactReport;
import meridian.component.api.Item;
import meridian.component.api.ResourceCommands;
import meridian.protocol.RegionStatus;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SurveyRequest;
import meridian.protocol.SurveyResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.spaces.SpaceHealthText;
import meridian.spaces.SpaceKind;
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
                                CommandEntry.of("move", () -> new MoveCommand())));
    }

    /** Shows what is pending until nothing is, and returns the last status. */
    final SpaceKind.Status follow(
            ClusterConnection cluster, String name, Waiting waiting, Function<SpaceStatus, Optional<String>> progress) {
        return SpaceHealthText.status(waiting.follow(
                () -> find(cluster, name),
                space -> progress.apply(space).map(text -> "Space " + name + " " + text + "."),
                STEP_TIMEOUT,
                screen));
    }

    static SurveyResponse survey(ClusterConnection cluster) {
        return cluster.spaces().survey(SurveyRequest.getDefaultInstance());
    }

    /** Nodes announce their sites shortly after their first start. */
    static SurveyResponse awaitRegions(ClusterConnection cluster) {
        Poll.until(
                READY_MAX,
                () -> survey(cluster).getSpaces(0).getReplicasList().stream()
                        .noneMatch(each -> each.getReady() && each.getRegion().isEmpty()));
        return survey(cluster);
    }

    static SpaceStatus find(ClusterConnection cluster, String name) {
        return survey(cluster).getSpacesList().stream()
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("space", name));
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
            SurveyResponse survey = awaitRegions(cluster);
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("REGION", "NODES UP", "ROUND TRIPS", "LEADS", "SPACES THAT WOULD STOP"));
            survey.getRegionsList().forEach(region -> rows.add(row(region, survey)));
            ImpactReport impact = ImpactReport.fetch(
                    cluster,
                    survey.getRegionsList().stream().map(RegionStatus::getName).toList());
            output.print(() -> SpaceHealthText.json(survey).set("impact", Json.tree(impact.groups())), () -> {
                screen.table(rows);
                ImpactTable.print(impact, screen);
            });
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
                    SpaceTables.orDash(trips),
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
            return SpaceTables.orDash(survey.getSpacesList().stream()
                    .filter(wanted)
                    .map(SpaceStatus::getName)
                    .collect(Collectors.joining(", ")));
        }
    }
}
