package meridian.spaces;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Survival;
import meridian.protocol.CreateSpaceRequest;
import meridian.spaces.RegionsWorld.Served;
import meridian.spaces.SpacesScenarios.Mistake;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.placement.CatalogueChanges;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.testkit.History;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;
import meridian.testkit.check.StalenessChecker;

/**
 * One run: clients use the same key in two spaces while one region after another fails. One space survives a region
 * failure. The other has a single voter, and an operator repeatedly deletes and recreates it in any region.
 */
final class RegionsRun implements Scenario.Run {
    private static final String LASTING = "orders";
    private static final String PASSING = "carts";
    private static final List<String> SPACES = List.of(LASTING, PASSING);
    private static final Bytes KEY = Bytes.utf8("k");
    private static final RangeQuery QUERY = RangeQuery.of(KeyRange.single(KEY));
    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(true);

    private static final int CLIENTS = 6;
    private static final int FAULTS = 4;
    private static final Duration FAULT = Duration.ofSeconds(5);
    private static final Duration CALM = Duration.ofSeconds(2);
    private static final Duration THINK_MAX = Duration.ofMillis(200);
    private static final Duration OPERATOR_MAX = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    private static final Duration WITHIN = Duration.ofSeconds(60);

    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final RegionsWorld world;
    private final Mistake mistake;
    private final SpaceChecks checks = new SpaceChecks();
    private int calls;
    private boolean deleting;

    RegionsRun(long seed, Path folder, Mistake mistake) {
        this.simulation = new Simulation(seed);
        this.randomness = simulation.fork();
        this.world = new RegionsWorld(simulation, folder, log -> log);
        this.mistake = mistake;
    }

    @Override
    public Simulation simulation() {
        return simulation;
    }

    @Override
    public Scenario.Traffic traffic() {
        return checks.traffic();
    }

    @Override
    public void play() {
        repeat(OPERATOR_MAX, this::operate);
        for (int client = 0; client < CLIENTS; client++) {
            repeat(THINK_MAX, this::use);
        }
        requireService();
        deleting = true;
        for (int fault = 0; fault < FAULTS; fault++) {
            world.harmRegion();
            simulation.runFor(FAULT);
            world.mend();
            simulation.runFor(CALM);
        }
        deleting = false;
        world.peace();
        requireService();
        checks.require();
    }

    /** Every node has both spaces, and reads from them. */
    private void requireService() {
        Duration end = simulation.now().plus(WITHIN);
        for (NodeId node : world.nodes()) {
            for (String space : SPACES) {
                while (!reads(node, space)) {
                    if (simulation.now().compareTo(end) > 0) {
                        throw new AssertionError(node + " does not serve " + space + " within " + WITHIN);
                    }
                    simulation.runFor(THINK_MAX);
                }
            }
        }
    }

    private boolean reads(NodeId node, String space) {
        return world.served(node, space)
                .map(served -> read(space, served))
                .filter(read -> simulation.runUntil(read::isDone, TIMEOUT))
                .map(CompletableFuture::join)
                .orElse(false);
    }

    /** Sequential actions. One without a response, as from a dead node, is abandoned. */
    private void repeat(Duration pauseMax, Supplier<CompletableFuture<?>> action) {
        simulation.after(randomness.between(Duration.ofMillis(1), pauseMax), () -> {
            CompletableFuture<Boolean> over = new CompletableFuture<>();
            over.thenRun(() -> repeat(pauseMax, action));
            action.get().whenComplete((_, _) -> over.complete(true));
            simulation.after(TIMEOUT, () -> over.complete(true));
        });
    }

    private CompletableFuture<?> operate() {
        NodeId node = randomness.pick(world.nodes());
        return world.changes(node)
                .<CompletableFuture<?>>map(changes -> operate(node, changes))
                .orElse(NOTHING);
    }

    private CompletableFuture<?> operate(NodeId node, CatalogueChanges changes) {
        Catalogue catalogue = changes.first().catalogue();
        if (catalogue.space(LASTING).isEmpty()) {
            return create(node, changes, LASTING, Survival.REGION);
        }
        if (catalogue.space(PASSING).isEmpty()) {
            return create(node, changes, PASSING, Survival.NONE);
        }
        return deleting ? delete(changes).thenCompose(_ -> create(node, changes, PASSING, Survival.NONE)) : NOTHING;
    }

    private CompletableFuture<?> delete(CatalogueChanges changes) {
        Catalogue catalogue = changes.first().catalogue();
        CompletableFuture<Reply<Boolean>> deleted = mistake == Mistake.NAME_FREE_AT_ONCE
                ? changes.replace(
                        catalogue, catalogue.deleting(catalogue.space(PASSING).orElseThrow(), List.of()))
                : changes.delete(PASSING);
        return deleted.thenAccept(reply -> simulation.note("delete " + PASSING + ": " + reply));
    }

    private CompletableFuture<Void> create(NodeId node, CatalogueChanges changes, String name, Survival survival) {
        CreateSpaceRequest request = CreateSpaceRequest.newBuilder()
                .setName(name)
                .setHome(randomness.pick(RegionsWorld.REGIONS))
                .setSurvive(survival.word())
                .build();
        return changes.create(request, world.receivedBy(node))
                .thenAccept(reply -> simulation.note("create " + name + " in " + request.getHome() + ": " + reply));
    }

    private CompletableFuture<?> use() {
        NodeId node = randomness.pick(world.nodes());
        String space = randomness.pick(SPACES);
        return world.served(node, space)
                .<CompletableFuture<?>>map(served -> switch (randomness.nextInt(3)) {
                    case 0 -> write(space, served);
                    case 1 -> read(space, served);
                    default -> readRecent(node, served);
                })
                .orElse(NOTHING);
    }

    private CompletableFuture<?> write(String space, Served served) {
        Bytes value = Bytes.utf8(space + "#" + ++calls);
        History.Call<Input, Output> call =
                checks.history(served.group()).invoke("c" + calls, new Input.Put(KEY, value));
        Runnable responded = checks.requested(space, served.group());
        return served.store()
                .transact(Transaction.of(Operation.Put.of(KEY, value)))
                .thenAccept(reply -> {
                    simulation.note("put " + value.toUtf8() + " in group " + served.group() + ": " + reply);
                    if (reply instanceof Reply.Done<?> done) {
                        responded.run();
                        call.responded(new Output.Changed(true));
                        checks.ages(served.group())
                                .wrote(simulation.now(), done.header().revision());
                    } else if (!(reply instanceof Reply.Unknown<?>)) {
                        call.neverHappened();
                    }
                });
    }

    /** Completes with whether it was answered. */
    private CompletableFuture<Boolean> read(String space, Served served) {
        History.Call<Input, Output> call = checks.history(served.group()).invoke("c" + ++calls, new Input.Get(KEY));
        Runnable responded = checks.requested(space, served.group());
        return served.store()
                .read(mistake == Mistake.READ_FROM_OWN_REPLICA ? QUERY.asSerializable() : QUERY)
                .thenApply(reply -> {
                    if (reply instanceof Reply.Done<Result.Read> done) {
                        responded.run();
                        call.responded(new Output.Value(found(done.value()).map(KeyValue::value)));
                        return true;
                    }
                    call.neverHappened();
                    return false;
                });
    }

    private CompletableFuture<?> readRecent(NodeId node, Served served) {
        Duration begin = simulation.now();
        CompletableFuture<Reply<Store.RecentRead>> requested = mistake == Mistake.AGE_ONLY_CLAIMED
                ? served.store()
                        .read(QUERY.asSerializable())
                        .thenApply(reply -> reply.map(read -> new Store.RecentRead(read, MAX_AGE)))
                : served.store().readRecent(QUERY, MAX_AGE);
        return requested.thenAccept(reply -> {
            if (reply instanceof Reply.Done<Store.RecentRead>(Store.RecentRead recent, Reply.Header _)) {
                long revision = found(recent.read()).map(KeyValue::modRevision).orElse(0L);
                checks.ages(served.group())
                        .read(new StalenessChecker.Read(node.name(), begin, revision, recent.age(), MAX_AGE));
            }
        });
    }

    private static Optional<KeyValue> found(Result.Read read) {
        return read.keyValues().stream().findFirst();
    }

    @Override
    public void close() {
        world.close();
    }
}
