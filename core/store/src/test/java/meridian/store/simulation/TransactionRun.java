package meridian.store.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.store.MachineFixture;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.testkit.History;
import meridian.testkit.ListAppend;
import meridian.testkit.ListAppend.Step;
import meridian.testkit.Scenario;
import meridian.testkit.Simulation;

/** List appends and money transfers, under faults and then without; the checks do not trust revisions. */
final class TransactionRun implements Scenario.Run {
    private static final int CLIENTS = 5;
    /**
     * Fewer operations prove little. The fault phase is extended until this many are done, in about one of 600 runs.
     */
    private static final int DONE_MIN = 5;

    private static final Duration FAULT = Duration.ofSeconds(20);
    private static final Duration MORE_FAULT_MAX = Duration.ofSeconds(60);
    private static final Duration THINK_MAX = Duration.ofMillis(150);

    private final StoreWorld world;
    private final TransactionRecords records = new TransactionRecords();
    private final List<TransactionClient> clients;
    private final Liveness liveness;

    TransactionRun(long seed, Path folder, InjectedBugs flaws) {
        world = new StoreWorld(seed, folder, flaws);
        clients = IntStream.range(0, CLIENTS)
                .mapToObj(i -> new TransactionClient(world, records, "c" + i, THINK_MAX))
                .toList();
        liveness = new Liveness(world, clients);
    }

    @Override
    public Simulation simulation() {
        return world.simulation();
    }

    @Override
    public Scenario.Traffic traffic() {
        return Scenario.Traffic.of(records.lists());
    }

    @Override
    public void play() {
        clients.forEach(SimulatedCaller::begin);
        world.simulation().runUntil(FAULT);
        assertThat(world.simulation().runUntil(this::isEnough, MORE_FAULT_MAX))
                .as("enough was done, with %d audits", records.audits())
                .isTrue();
        liveness.require(this::readEverything);
        ListAppend.require(records.lists().everything());
    }

    private boolean isEnough() {
        long done = records.lists().operations().stream()
                .filter(History.Operation::hasResponse)
                .count();
        return done >= DONE_MIN && records.audits() >= DONE_MIN;
    }

    /** Every acknowledged write must now be visible on every node. */
    private void readEverything(NodeId node) {
        Store store = world.store(node).orElseThrow();
        List<Step> steps =
                TransactionRecords.LISTS.stream().<Step>map(Step.Read::new).toList();
        History.Call<List<Step>, List<List<Long>>> call = records.lists().invoke("peace", steps);
        List<Operation> reads = TransactionRecords.LISTS.stream()
                .<Operation>map(it -> new Operation.Read(RangeQuery.of(KeyRange.single(Bytes.utf8(it)))))
                .toList();
        Reply<Store.TransactionResult> reply = liveness.untilApplied(
                "a read of all lists at " + node, () -> store.transact(new Transaction(List.of(), reads, List.of())));
        call.responded(TransactionClient.lists(MachineFixture.value(reply).results()));
    }

    @Override
    public void close() {
        world.close();
    }
}
