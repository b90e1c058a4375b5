package meridian.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import meridian.api.TokenApi;
import meridian.base.Address;
import meridian.chaos.attack.Attack;
import meridian.chaos.attack.Attacker;
import meridian.chaos.attack.LegitimateClient;
import meridian.chaos.attack.Target;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.StoreClient;
import meridian.command.ApiClient;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;

/**
 * A cluster with access control and a gateway on each node, used by ordinary clients while others attack it.
 */
final class AttackRun implements AutoCloseable {
    static final String SETTINGS = NodeFile.SMALL + """
            autoscale: {process: {enabled: true}}
            edge:
              config: edge.yaml
              key: null # set by the CDN workload
            """;

    /** Anna, whose password is not needed here. */
    private static final String USERS =
            "anna:$pbkdf2-sha256$6400$.6UI/S.nXIk8jcbdHx3Fhg$98jZicV16ODfEsEZeYPGHU3kbrUrvUEXOPimVSQDD44\n";

    private static final String FIRST_DEED = "Auth/UserAdd";
    private static final Duration READY_MAX = Duration.ofMinutes(3);
    private static final Duration REST = Duration.ofSeconds(1);

    /** The most that any attack may add to a node's logs. */
    private static final long LOG_BYTES_MAX = 4 << 20;

    private final ProcessCluster cluster;
    private final Map<NodeProcess, Target> targets;
    private final Map<NodeProcess, LegitimateClient> customers = new LinkedHashMap<>();
    private final Collection<StoreClient> clients;
    private long logBytes;
    private long bugs;

    private AttackRun(ProcessCluster cluster, Map<NodeProcess, Target> targets, Collection<StoreClient> clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.targets = targets;
    }

    /** Starts the cluster. */
    static AttackRun begin(ProcessCluster cluster) {
        Map<NodeProcess, Address> gateways = new LinkedHashMap<>();
        for (NodeProcess node : cluster.nodes()) {
            Address gateway = new Address("127.0.0.1", FreePorts.take(1));
            gateways.put(node, gateway);
            Folders.write(node.place().folder().resolve("edge.yaml"), gatewayAt(gateway));
            Folders.write(node.place().folder().resolve("users.txt"), USERS);
            Folders.write(
                    Folders.create(node.place().folder().resolve("public/files"))
                            .resolve("page.txt"),
                    "text");
        }
        cluster.start();
        NodeProcess first = cluster.nodes().getFirst();
        LegitimateClient.addRoot(first.place().endpoint());
        Map<NodeProcess, StoreClient> clients = new LinkedHashMap<>();
        cluster.nodes()
                .forEach(node -> clients.put(node, new StoreClient(node.place().endpoint())));
        ApiClient api = first.place().endpoint().api();
        String rootToken = TokenApi.CREATE
                .send(api, new TokenApi.NewToken("root", "", 0L), READY_MAX)
                .secret();
        List<Attacker> attackers = Attacker.createAll(api);
        LegitimateClient.enableAccessControl(first.place().endpoint());
        Map<NodeProcess, Target> targets = new LinkedHashMap<>();
        gateways.forEach((node, gateway) -> targets.put(
                node,
                new Target(
                        node.place(),
                        gateway,
                        node.pid(),
                        Objects.requireNonNull(clients.get(node)).channel(),
                        attackers)));
        Target any = targets.values().iterator().next();
        Await.until("the bucket and the topic exist", READY_MAX, () -> LegitimateClient.prepare(any, rootToken));
        AttackRun siege = new AttackRun(cluster, targets, clients.values());
        targets.forEach((node, target) -> siege.customers.put(node, new LegitimateClient(target, rootToken)));
        siege.awaitService();
        siege.logBytes = siege.measureLogs();
        siege.waits();
        return siege;
    }

    private void awaitService() {
        Threads.sleep(REST);
        Await.until(
                "all protocols are served",
                READY_MAX,
                () -> customers.values().stream().allMatch(LegitimateClient::isServed));
    }

    private static String gatewayAt(Address listener) {
        return """
                listeners: {web: {address: "%s"}}
                routes:
                  - match: {path: "/admin/*"}
                    answer: {text: "for operators only"}
                    guard: {basic: {users: users.txt}}
                  - match: {path: "/files/*"}
                    files: {folder: public}
                  - answer: {text: "for everybody"}
                """.formatted(listener);
    }

    /**
     * Returns the violations; throws if a node has exited.
     *
     * @param waitMax the longest allowed outage for an ordinary client
     */
    List<String> endure(Attack attack, Duration waitMax, Consumer<String> log) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            targets.values().stream()
                    .map(target -> CompletableFuture.runAsync(() -> attack.on(target), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        cluster.nodes().forEach(NodeProcess::requireNoCrash);
        awaitService();
        Map<LegitimateClient.Use, Duration> waits = waits();
        long before = logBytes;
        logBytes = measureLogs();
        log.accept("%-20s not served for %s at most; logs grew by %,d bytes"
                .formatted(attack.word(), describe(waits), logBytes - before));
        List<String> problems = new ArrayList<>();
        waits.forEach((use, wait) -> {
            if (wait.compareTo(waitMax) > 0 && !attack.interrupts(use)) {
                problems.add(attack.word() + " kept ordinary clients from " + describe(use) + " for " + wait.toMillis()
                        + " ms");
            }
        });
        if (logBytes - before > LOG_BYTES_MAX * targets.size()) {
            problems.add(attack.word() + " made the nodes write " + (logBytes - before) + " bytes to their logs");
        }
        long bugsBefore = bugs;
        bugs = countUnexpectedErrors();
        if (bugs > bugsBefore) {
            problems.add(attack.word() + " caused " + (bugs - bugsBefore) + " unexpected errors: see the nodes' logs");
        }
        if (!isFirstDeedKnown()) {
            problems.add(attack.word() + " evicted the creation of the first user from the audit log");
        }
        return problems;
    }

    private long countUnexpectedErrors() {
        return cluster.nodes().stream()
                .mapToLong(node -> Await.present(
                                node.id() + " serves its metrics", READY_MAX, () -> cluster.metrics(node))
                        .lines()
                        .filter(line -> line.startsWith("meridian_unexpected_errors_total"))
                        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                        .findFirst()
                        .orElseThrow(() -> new ChaosFailure(node.id() + " does not report its unexpected errors.")))
                .sum();
    }

    private boolean isFirstDeedKnown() {
        return cluster.nodes().stream()
                .map(node -> node.place().data().resolve("audit.jsonl"))
                .anyMatch(log -> Folders.read(log).contains(FIRST_DEED));
    }

    private Map<LegitimateClient.Use, Duration> waits() {
        Map<LegitimateClient.Use, Duration> longest = new EnumMap<>(LegitimateClient.Use.class);
        customers
                .values()
                .forEach(customer -> customer.longestWaits()
                        .forEach((use, wait) -> longest.merge(use, wait, (a, b) -> a.compareTo(b) > 0 ? a : b)));
        return longest;
    }

    private long measureLogs() {
        return cluster.nodes().stream()
                .flatMap(node -> Folders.find(node.place().folder(), AttackRun::isLog).stream())
                .mapToLong(Folders::size)
                .sum();
    }

    private static boolean isLog(Path file) {
        String name = file.getFileName().toString();
        return name.contains(".log") || name.contains(".jsonl");
    }

    private static String describe(Map<LegitimateClient.Use, Duration> waits) {
        StringBuilder text = new StringBuilder();
        waits.forEach((use, wait) -> text.append(text.isEmpty() ? "" : ", ")
                .append(describe(use))
                .append(' ')
                .append(wait.toMillis())
                .append(" ms"));
        return text.toString();
    }

    private static String describe(LegitimateClient.Use use) {
        return switch (use) {
            case STORE -> "the store";
            case GATEWAY -> "the gateway";
            case HEALTH -> "/health";
            case CACHE -> "the cache";
            case S3 -> "S3";
            case KAFKA -> "Kafka";
            case OPERATIONS -> "operations";
        };
    }

    @Override
    public void close() {
        customers.values().forEach(LegitimateClient::close);
        clients.forEach(StoreClient::close);
    }
}
