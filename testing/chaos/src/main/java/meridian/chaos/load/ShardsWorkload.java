package meridian.chaos.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.chaos.base.Threads;
import meridian.command.Failure;
import meridian.spaces.GroupStatus;
import meridian.spaces.SpaceKind;
import meridian.spaces.SpaceStatus;
import meridian.testkit.Await;
import meridian.testkit.SeededRandomness;

/** The workloads of transactions and watches in a sharded space, whose shards split between their keys, merge and move meanwhile. */
final class ShardsWorkload implements Workload {
    private static final List<String> REGIONS = List.of("eu", "us", "ap");
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SETTLED_MAX = Duration.ofMinutes(2);

    private final WorkloadContext stage;
    private final String space;
    private final List<Endpoint> endpoints;
    private final List<Workload> workloads = new ArrayList<>();
    private final Thread operator = Thread.ofVirtual().unstarted(this::operate);

    /** All nodes that each shard has had a voter on. */
    private final Map<Integer, Set<String>> voters = new ConcurrentHashMap<>();

    private volatile boolean over;

    ShardsWorkload(WorkloadContext stage) {
        this.stage = stage;
        this.space = "shards-" + Integer.toHexString(stage.everything().hashCode());
        this.endpoints = stage.endpoints().stream().map(each -> each.in(space)).toList();
    }

    @Override
    public String name() {
        return stage.name();
    }

    private List<String> keys(String... names) {
        return Stream.of(names).map(name -> stage.prefix() + name).toList();
    }

    private List<String> firstSplitKeys() {
        return keys("txn/account/2", "txn/list0/2", "watch/k3");
    }

    @Override
    public void start() {
        awaitReplicas();

        workloads.addAll(List.of(
                new TransactionWorkload(stage.part("txn", endpoints)),
                new WatchWorkload(stage.part("watch", endpoints))));
        workloads.forEach(Workload::start);
        operator.start();
    }

    private List<SpaceStatus.Shard> shards(Endpoint endpoint) {
        List<SpaceStatus.Shard> shards = WholeSpace.survey(endpoint)
                .space(space)
                .map(SpaceStatus::shards)
                .orElse(List.of());
        shards.stream()
                .filter(shard -> !shard.group().leader().isEmpty())
                .forEach(shard -> voters.computeIfAbsent(shard.number(), _ -> ConcurrentHashMap.newKeySet())
                        .addAll(shard.group().nodes(GroupStatus.Replica::voter)));
        return shards;
    }

    private void operate() {
        SeededRandomness random = stage.randomness().fork();
        List<String> keys = keys(
                "txn/account/1",
                "txn/account/3",
                "txn/list0/1",
                "txn/list0/3",
                "txn/m",
                "watch/k1",
                "watch/k2",
                "watch/k5");
        for (; !over; Threads.sleep(INTERVAL)) {
            Endpoint node = random.pick(stage.endpoints());
            try {
                shards(node);
                if (random.chance(0.4)) {
                    SpaceKind.SPLIT.send(node.api(), new SpaceKind.Split(space, random.pick(keys)), TIMEOUT);
                } else if (random.chance(0.3)) {
                    // The halves of a split at the median are merged again, since they are small.
                    SpaceKind.SPLIT.send(node.api(), new SpaceKind.Split(space, null), TIMEOUT);
                } else {
                    String key = random.pick(keys);
                    SpaceKind.MOVE.send(node.api(), new SpaceKind.Move(space, random.pick(REGIONS), key), TIMEOUT);
                }
            } catch (Failure _) {
                // The node is down, or the shard cannot split now.
            }
        }
    }

    @Override
    public void awaitReplicas() {
        new WholeSpace(
                        stage.endpoints(),
                        space,
                        Map.of("survive", "region", "sharded", true, "split-at", firstSplitKeys()))
                .await();
    }

    @Override
    public void stop() {
        over = true;
        Threads.join(List.of(operator));
        awaitReplicas();
        workloads.forEach(Workload::stop);
    }

    @Override
    public Workload.Count count() {
        return workloads.stream().map(Workload::count).reduce(Workload.Count.NOTHING, Workload.Count::plus);
    }

    @Override
    public List<Finding> verify(FinalState ofDefault) {
        Endpoint first = stage.endpoints().getFirst();
        Await.until(
                "no lock, decision or split is left",
                SETTLED_MAX,
                () -> shards(first).stream()
                        .allMatch(shard -> shard.transactions() == 0
                                && !shard.activity().contains("merging")
                                && !shard.splitting()
                                && !shard.group().leader().isEmpty()));
        try (StoreClient client = new StoreClient(endpoints.getFirst())) {
            Await.until(
                    "all shards are at one revision",
                    SETTLED_MAX,
                    () -> client.read(EtcdMessages.all(stage.own()), TIMEOUT) instanceof Reply.Responded<?>);
        }
        // A sharded space has no hash.
        FinalState truth = FinalState.request(endpoints, stage.own(), 1, Map.of(first.node(), 0L));
        List<Finding> findings = new ArrayList<>(List.of(
                truth.agreement(),
                Finding.of(
                        "shards were split",
                        () -> Finding.require(
                                shards(first).size() > firstSplitKeys().size() + 1, "none was")),
                Finding.of(
                        "replicas were moved",
                        () -> Finding.require(
                                endpoints.size() <= 3
                                        || voters.values().stream().anyMatch(nodes -> nodes.size() > 3),
                                "none was"))));
        workloads.forEach(each -> findings.addAll(each.verify(truth)));
        WholeSpace.delete(first, space);
        return findings;
    }

    @Override
    public void save(Path folder) {
        Machine.disk().createFolders(folder.resolve(name()));
        workloads.forEach(each -> each.save(folder.resolve(name())));
    }

    @Override
    public void close() {
        over = true;
        workloads.forEach(Workload::close);
    }
}
