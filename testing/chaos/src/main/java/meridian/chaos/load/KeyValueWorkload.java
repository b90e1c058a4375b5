package meridian.chaos.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Threads;
import meridian.testkit.Await;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/**
 * Sequential clients that put, get, delete and compare-and-set a few shared keys on any node. Written values are
 * unique, so a value identifies its write.
 */
public final class KeyValueWorkload implements Workload {
    private static final int KEYS = 3;
    /** More would make the linearizability search too large. */
    private static final int CLIENTS_PER_KEY = 4;
    /** The minimum of completed writes and of reads, or the round proves nothing. */
    private static final long RESPONSES_MIN = 100;

    private static final int RACERS_PER_KEY = 3;
    private static final Duration RACE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LAST_READ_MAX = Duration.ofSeconds(10);

    private final WorkloadContext stage;
    private final HistoryRecorder notebook;
    private final FreshKeys keys;
    private final Map<Endpoint, StoreClient> connections = new LinkedHashMap<>();
    private final List<KeyValueClient> answerers;
    private final List<LoadClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean over;

    public KeyValueWorkload(WorkloadContext stage) {
        this(stage, KeyValueClient.Choice.ANY_NODE);
    }

    /** @param choice the nodes that the clients use */
    public KeyValueWorkload(WorkloadContext stage, KeyValueClient.Choice choice) {
        this.stage = stage;
        this.notebook = new HistoryRecorder(stage.timeline());
        this.keys = new FreshKeys(stage.prefix(), KEYS);
        this.answerers = choice.apply(stage.endpoints());
        stage.endpoints().forEach(it -> connections.put(it, new StoreClient(it)));
        for (int place = 0; place < KEYS; place++) {
            for (int i = 0; i < CLIENTS_PER_KEY; i++) {
                clients.add(new LoadClient("k" + place + "c" + i, keys, place, notebook, answerers, stage, () -> over));
            }
        }
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        clients.forEach(client -> threads.add(Thread.ofVirtual().start(client)));
    }

    @Override
    public void refresh() {
        keys.renewAll();
    }

    /** Every key several times, each by a client of its own. */
    @Override
    public List<Thread> race(Endpoint endpoint, String why) {
        StoreClient client = Optional.ofNullable(connections.get(endpoint)).orElseThrow();
        List<Thread> racers = new ArrayList<>();
        for (Bytes key : keys.current()) {
            for (int i = 0; i < RACERS_PER_KEY; i++) {
                String who = why + "-" + key + "-" + i;
                racers.add(Thread.ofVirtual()
                        .start(() -> notebook.request(who, client, new Input.Get(key), RACE_TIMEOUT)));
            }
        }
        return racers;
    }

    @Override
    public void stop() {
        stopClients();
        readEverywhere();
    }

    private void stopClients() {
        over = true;
        Threads.join(threads);
    }

    /** For stores without a change history: reads every key ever used through each client. */
    public void stopAndReadAll() {
        stopClients();
        for (Bytes key : notebook.operations().stream()
                .map(it -> it.input().request().key())
                .distinct()
                .toList()) {
            for (KeyValueClient each : answerers) {
                Await.until(
                        key + " is told",
                        LAST_READ_MAX.multipliedBy(3),
                        () -> notebook.request("last", each, new Input.Get(key), LAST_READ_MAX)
                                instanceof Reply.Responded<Output>);
            }
        }
    }

    /** Reads every key on every node, and requires responses. */
    private void readEverywhere() {
        connections.forEach((endpoint, client) -> {
            client.retryNow();
            for (Bytes key : keys.current()) {
                Reply<Output> reply =
                        notebook.request("last-" + endpoint.node(), client, new Input.Get(key), LAST_READ_MAX);
                if (!(reply instanceof Reply.Responded<Output>)) {
                    throw new ChaosFailure(endpoint.node() + " does not tell " + key + " though all is calm: " + reply);
                }
            }
        });
    }

    @Override
    public Count count() {
        long unknown =
                notebook.operations().stream().filter(it -> !it.hasResponse()).count();
        return new Count(notebook.responses(), unknown);
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return new KeyValueChecker(evidence(), truth.of(stage.own()), truth.witness()).check(RESPONSES_MIN);
    }

    public List<Finding> checkResponses(NodeId witness) {
        return new KeyValueChecker(evidence(), List.of(), witness).checkResponses(RESPONSES_MIN);
    }

    private KeyValueEvidence evidence() {
        return new KeyValueEvidence(notebook.operations(), notebook.revisions(), notebook.refused());
    }

    @Override
    public void save(Path folder) {
        evidence().save(folder, name());
    }

    @Override
    public void close() {
        over = true;
        connections.values().forEach(StoreClient::close);
        answerers.forEach(KeyValueClient::close);
    }
}
