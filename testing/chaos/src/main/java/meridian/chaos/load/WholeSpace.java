package meridian.chaos.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.command.ApiCall;
import meridian.command.Failure;
import meridian.server.Json;
import meridian.spaces.GroupStatus;
import meridian.spaces.SpaceKind;
import meridian.spaces.SpaceStatus;
import meridian.spaces.Survey;
import meridian.testkit.Await;

/**
 * Creates a space, and waits until it can tolerate the next fault.
 *
 * @param spec its keys in the administration API
 */
public record WholeSpace(List<Endpoint> endpoints, String name, Map<String, Object> spec) {
    private static final Duration READY_MAX = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    public void await() {
        Await.until("space " + name + " is as it was asked for", READY_MAX, this::isWhole);
    }

    static Survey survey(Endpoint node) {
        return SpaceKind.SURVEY.send(node.api(), new ApiCall.None(), TIMEOUT);
    }

    static void delete(Endpoint node, String space) {
        node.api().send("DELETE", "spaces/" + space, Json.object(), Map.of(), TIMEOUT);
    }

    /** Deletes the spaces that workloads have created, whose replicas use CPU time even when idle. */
    public static void deleteAll(Endpoint node) {
        Await.until("the workloads' spaces are deleted", READY_MAX, () -> {
            try {
                survey(node).spaces().stream()
                        .map(SpaceStatus::name)
                        .filter(name -> SpaceKind.KIND.nameProblem(name).isEmpty())
                        .forEach(name -> delete(node, name));
                return true;
            } catch (Failure _) {
                return false;
            }
        });
    }

    private boolean isWhole() {
        try {
            Survey survey = survey(endpoints.getFirst());
            if (survey.space(name).isEmpty()
                    && survey.spaces()
                            .getFirst()
                            .group()
                            .nodes(each -> each.region().isEmpty())
                            .isEmpty()) {
                endpoints
                        .getFirst()
                        .api()
                        .send("PUT", "spaces/" + name, Json.tree(spec), Map.of("If-None-Match", "*"), TIMEOUT);
            }
            return survey.space(name).filter(this::isWhole).isPresent();
        } catch (Failure _) {
            return false;
        }
    }

    private boolean isWhole(SpaceStatus space) {
        GroupStatus group = space.group();
        return group.canLose().size() == 3
                && (!space.shards().isEmpty() || group.replicas().size() == endpoints.size())
                && group.replicas().stream().allMatch(GroupStatus.Replica::ready)
                && (!spec.containsKey("home") || group.ledFromHome());
    }
}
