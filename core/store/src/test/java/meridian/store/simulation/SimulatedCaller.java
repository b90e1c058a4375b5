package meridian.store.simulation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.store.Store;
import meridian.testkit.SeededRandomness;
import org.jspecify.annotations.Nullable;

/**
 * A sequential client that sends each request to some node. After that node crashes or a write's outcome is unknown, it
 * continues under a new identity, because the old one's operation never completes.
 */
abstract class SimulatedCaller implements StoreWorld.CrashListener {
    /** Longer than all store timeouts together: a request that waits this long is stuck. */
    private static final int ANSWER_SECONDS = 15;

    private final StoreWorld world;
    private final SeededRandomness randomness;
    private final String baseName;
    private final Duration thinkMax;
    private int names;
    private long turn;
    private boolean retired;
    private @Nullable NodeId waitingFor;

    SimulatedCaller(StoreWorld world, String name, Duration thinkMax) {
        this.world = world;
        this.randomness = world.simulation().fork();
        this.baseName = name;
        this.thinkMax = thinkMax;
        world.onCrash(this);
    }

    /** Sends one request, or several in sequence, to the node. */
    abstract void act(NodeId node, Store store);

    StoreWorld world() {
        return world;
    }

    SeededRandomness randomness() {
        return randomness;
    }

    String baseName() {
        return baseName;
    }

    /** Starts, and continues until {@link #retire}. */
    void begin() {
        long mine = ++turn;
        waitingFor = null;
        if (!retired) {
            world.simulation().after(randomness.between(Duration.ofMillis(1), thinkMax), () -> {
                if (turn == mine) {
                    world.anyNode(randomness).ifPresentOrElse(this::actUnlessRetired, this::begin);
                }
            });
        }
    }

    /** Starts no new requests. */
    void retire() {
        retired = true;
    }

    boolean isIdle() {
        return waitingFor == null;
    }

    @Override
    public void crashed(NodeId node) {
        if (node.equals(waitingFor)) {
            rename();
            begin();
        }
    }

    String name() {
        return baseName + "." + names;
    }

    void rename() {
        names++;
    }

    private void actUnlessRetired(NodeId node) {
        if (!retired) {
            act(node, world.store(node).orElseThrow());
        }
    }

    /** Sends a request; its callback may send another, otherwise the turn is over. */
    final <T> void call(
            NodeId node,
            String what,
            Supplier<CompletableFuture<T>> question,
            BiConsumer<@Nullable T, @Nullable Throwable> then) {
        long mine = ++turn;
        waitingFor = node;
        world.simulation().note(name() + " asks " + node + ": " + what);
        expectAnswer(node, what, mine, ANSWER_SECONDS);
        world.group()
                .whenAwake(
                        node,
                        () -> question.get().whenComplete((given, problem) -> {
                            if (turn == mine) {
                                world.simulation()
                                        .note(name() + " hears from " + node + ": "
                                                + (given == null ? problem : given));
                                then.accept(given, problem);
                                beginUnlessAsking(mine);
                            }
                        }));
    }

    private void beginUnlessAsking(long responded) {
        if (turn == responded) {
            begin();
        }
    }

    /** Counts the seconds in which the node was not paused. */
    private void expectAnswer(NodeId node, String what, long mine, int secondsLeft) {
        world.simulation()
                .after(
                        Duration.ofSeconds(1),
                        () -> world.group().whenAwake(node, () -> {
                            if (turn == mine && secondsLeft == 0) {
                                throw new AssertionError(name() + " was never answered by " + node + ": " + what);
                            }
                            if (turn == mine) {
                                expectAnswer(node, what, mine, secondsLeft - 1);
                            }
                        }));
    }
}
