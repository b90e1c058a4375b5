package meridian.chaos.load;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Workload.Count;
import meridian.command.ApiClient;
import meridian.command.Failure;
import meridian.server.Json;
import meridian.spaces.SpaceKind;
import meridian.testkit.SeededRandomness;

/**
 * Runs the same workloads, with the same keys, in two spaces. Each is checked against its own history, in which the
 * other's writes would be unexplained.
 */
public final class SpacesWorkload implements Workload {
    private static final List<String> HOMES = List.of("eu", "us");

    private static final List<String> REGIONS = List.of("eu", "us", "ap");
    private static final Duration MOVE_INTERVAL = Duration.ofSeconds(3);
    private static final double SHARE_WITH_LEASES = 0.8;

    private final WorkloadContext stage;
    private final List<Thread> movers = new ArrayList<>();
    private final AtomicInteger moves = new AtomicInteger();
    private volatile boolean over;
    private boolean readLeases;
    private final List<Part> parts;
    private final Map<String, Long> starts = new HashMap<>();

    private record Part(String space, List<Endpoint> endpoints, List<Workload> workloads) {}

    public SpacesWorkload(WorkloadContext stage) {
        this(stage, space -> space);
    }

    /** @param route maps a space to the one that its requests really reach, to inject a bug */
    public SpacesWorkload(WorkloadContext stage, UnaryOperator<String> route) {
        this.stage = stage;
        this.parts = HOMES.stream()
                .map(this::space)
                .map(space -> {
                    List<Endpoint> endpoints = stage.endpoints().stream()
                            .map(each -> each.in(route.apply(space)))
                            .toList();

                    return new Part(
                            space,
                            endpoints,
                            List.of(
                                    new KeyValueWorkload(stage.part("kv", endpoints)),
                                    new StalenessWorkload(stage.part("age", endpoints))));
                })
                .toList();
    }

    /** A space is named after its workload and its first home region. */
    private String space(String home) {
        return stage.name() + "-" + home;
    }

    /** It also moves the spaces between the regions. */
    static SpacesWorkload moving(WorkloadContext stage) {
        SpacesWorkload workload = new SpacesWorkload(stage);
        SeededRandomness random = stage.randomness().fork();
        workload.movers.add(Thread.ofVirtual().unstarted(() -> {
            for (; !workload.over; Threads.sleep(MOVE_INTERVAL)) {
                workload.move(random);
            }
        }));
        return workload;
    }

    /** It also switches their read leases, which are on most of the time. */
    static SpacesWorkload withReadLeases(WorkloadContext stage) {
        SpacesWorkload workload = moving(stage);
        workload.readLeases = true;
        return workload;
    }

    /** Not during {@link #awaitReplicas}, which waits for the leaders to be at home. */
    private synchronized void move(SeededRandomness random) {
        ApiClient api = random.pick(stage.endpoints()).api();
        try {
            if (readLeases) {
                String path = "spaces/" + random.pick(parts).space;
                JsonNode space = api.send("GET", path, Json.object(), Map.of(), MOVE_INTERVAL);
                api.send(
                        "PUT",
                        path,
                        space.withObjectProperty("spec").put("read-leases", random.chance(SHARE_WITH_LEASES)),
                        Map.of("If-Match", space.path("version").asText()),
                        MOVE_INTERVAL);
            }
            SpaceKind.MOVE.send(
                    api, new SpaceKind.Move(random.pick(parts).space, random.pick(REGIONS), null), MOVE_INTERVAL);
            moves.incrementAndGet();
        } catch (Failure _) {
            // The node or the region is down.
        }
    }

    private Stream<Workload> all() {
        return parts.stream().flatMap(part -> part.workloads.stream());
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        awaitReplicas();
        parts.forEach(part -> starts.put(part.space, request(part.endpoints.getFirst(), StoreClient::revision) + 1));
        all().forEach(Workload::start);
        movers.forEach(Thread::start);
    }

    private static <T> T request(Endpoint endpoint, Function<StoreClient, T> question) {
        try (StoreClient client = new StoreClient(endpoint)) {
            return question.apply(client);
        }
    }

    @Override
    public synchronized void awaitReplicas() {
        HOMES.forEach(home -> new WholeSpace(
                        stage.endpoints(),
                        space(home),
                        Map.of("home", home, "survive", "region", "read-leases", readLeases))
                .await());
    }

    @Override
    public void refresh() {
        all().forEach(Workload::refresh);
    }

    @Override
    public void stop() {
        over = true;
        Threads.join(movers);
        awaitReplicas();
        all().forEach(Workload::stop);
    }

    @Override
    public Count count() {
        return all().map(Workload::count).reduce(Count.NOTHING, Count::plus);
    }

    @Override
    public List<Finding> verify(FinalState ofDefault) {
        List<Finding> findings = new ArrayList<>();
        if (!movers.isEmpty()) {
            findings.add(
                    Finding.of("spaces were moved", () -> Finding.require(moves.get() > 0, "no move was accepted")));
        }
        findings.add(Finding.of(
                "no key of a space is in the default one",
                () -> Finding.require(ofDefault.of(stage.own()).isEmpty(), "some are")));
        for (Part part : parts) {
            FinalState truth = FinalState.request(
                    part.endpoints,
                    stage.own(),
                    starts.getOrDefault(part.space, 1L),
                    FinalState.hashes(part.endpoints));
            Stream.concat(
                            Stream.of(truth.agreement()),
                            part.workloads.stream().flatMap(each -> each.verify(truth).stream()))
                    .forEach(found -> findings.add(found.about(part.space)));
        }
        return findings;
    }

    @Override
    public void save(Path folder) {
        for (Part part : parts) {
            Path own = folder.resolve(part.space);
            Machine.disk().createFolders(own);
            part.workloads.forEach(each -> each.save(own));
        }
    }

    @Override
    public void close() {
        over = true;
        all().forEach(Workload::close);
    }
}
