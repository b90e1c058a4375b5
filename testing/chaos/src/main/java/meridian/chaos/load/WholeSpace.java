package meridian.chaos.load;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.protocol.CreateSpaceRequest;
import meridian.protocol.DeleteSpaceRequest;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SpacesGrpc;
import meridian.protocol.SurveyRequest;
import meridian.testkit.Await;

/** Creates a space, and waits until it can tolerate the next fault. */
public record WholeSpace(List<Endpoint> endpoints, CreateSpaceRequest wanted) {
    private static final Duration READY_MAX = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    public void await() {
        try (StoreClient client = new StoreClient(endpoints.getFirst())) {
            Await.until("space " + wanted.getName() + " is as it was asked for", READY_MAX, () -> isWhole(client));
        }
    }

    /** Deletes the spaces that workloads have created, whose replicas use CPU time even when idle. */
    public static void deleteAll(Endpoint node) {
        try (StoreClient client = new StoreClient(node)) {
            Await.until("the workloads' spaces are deleted", READY_MAX, () -> deleteAll(client));
        }
    }

    private static boolean deleteAll(StoreClient client) {
        var spaces = SpacesGrpc.newBlockingStub(client.channel()).withDeadlineAfter(TIMEOUT);
        try {
            spaces.survey(SurveyRequest.getDefaultInstance()).getSpacesList().stream()
                    .skip(1) // the default space
                    .map(SpaceStatus::getName)
                    .filter(name -> !name.startsWith("meridian-"))
                    .forEach(name -> spaces.deleteSpace(
                            DeleteSpaceRequest.newBuilder().setName(name).build()));
            return true;
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    private boolean isWhole(StoreClient client) {
        var spaces = SpacesGrpc.newBlockingStub(client.channel()).withDeadlineAfter(TIMEOUT);
        try {
            List<SpaceStatus> known =
                    spaces.survey(SurveyRequest.getDefaultInstance()).getSpacesList();
            Optional<SpaceStatus> found = known.stream()
                    .filter(each -> each.getName().equals(wanted.getName()))
                    .findFirst();
            if (found.isEmpty()
                    && known.getFirst().getReplicasList().stream()
                            .noneMatch(each -> each.getRegion().isEmpty())) {
                spaces.createSpace(wanted);
            }
            return found.filter(this::isWhole).isPresent();
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    private boolean isWhole(SpaceStatus space) {
        List<ReplicaStatus> replicas = space.getReplicasList();
        return space.getCanLoseCount() == 3
                && (space.getCopies() > 0 || replicas.size() == endpoints.size())
                && replicas.stream().allMatch(ReplicaStatus::getReady)
                && (wanted.getHome().isEmpty()
                        || replicas.stream()
                                .anyMatch(each -> each.getNode().equals(space.getLeader())
                                        && each.getRegion().equals(space.getHome())));
    }
}
