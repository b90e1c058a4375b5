package meridian.chaos.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.chaos.load.Workload.Count;

/**
 * The clients of {@link KeyValueWorkload} in a Paxos space. There is no change history, so only their responses are
 * checked.
 */
final class PaxosWorkload implements Workload {
    private static final String SPACE = "registers";

    private final WholeSpace space;
    private final KeyValueWorkload clients;

    PaxosWorkload(WorkloadContext stage) {
        space = new WholeSpace(stage.endpoints(), SPACE, Map.of("kind", "paxos", "survive", "region"));
        clients = new KeyValueWorkload(new WorkloadContext(
                stage.endpoints().stream().map(each -> each.in(SPACE)).toList(),
                stage.everything(),
                stage.name(),
                stage.timeline(),
                stage.randomness(),
                stage.slowdown()));
    }

    @Override
    public String name() {
        return clients.name();
    }

    @Override
    public void start() {
        space.await();
        clients.start();
    }

    @Override
    public void awaitReplicas() {
        space.await();
    }

    @Override
    public void refresh() {
        clients.refresh();
    }

    @Override
    public List<Thread> race(Endpoint endpoint, String why) {
        return clients.race(endpoint.in(SPACE), why);
    }

    @Override
    public void stop() {
        space.await();
        clients.stopAndReadAll();
    }

    @Override
    public Count count() {
        return clients.count();
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return clients.checkResponses(truth.witness());
    }

    @Override
    public void save(Path folder) {
        clients.save(folder);
    }

    @Override
    public void close() {
        clients.close();
    }
}
