package meridian.coordination;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.base.NodeId;
import meridian.store.Reply;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/**
 * A sequential simulated client that uses any node that clients have not abandoned. Each attempt has a number;
 * leftovers of an earlier one, such as its session's renewals, stop when they see a greater number.
 */
abstract class SimulatedUser {
    static final Duration WORK_MAX = Duration.ofMillis(300);

    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration RENEW_EVERY = Duration.ofMillis(800);
    private static final Duration NO_ANSWER_AFTER = Duration.ofSeconds(20);

    private final String name;
    private final SimulatedCoordination world;
    private final SeededRandomness randomness;
    private int attempt;
    private long session;

    SimulatedUser(String name, SimulatedCoordination world) {
        this.name = name;
        this.world = world;
        this.randomness = world.simulation().fork();
    }

    /** Begins the first attempt, or the next one. */
    abstract void begin();

    final SeededRandomness randomness() {
        return randomness;
    }

    final Simulation simulation() {
        return world.simulation();
    }

    /** From here on, leftovers of earlier attempts stop. */
    final int nextAttempt() {
        return ++attempt;
    }

    final boolean isCurrent(int mine) {
        return attempt == mine;
    }

    final void beginSoon(int after) {
        if (attempt == after) {
            attempt++;
            note("begins anew");
            simulation().after(randomness.between(Duration.ZERO, WORK_MAX), this::begin);
        }
    }

    /** Gets a session, which lives as long as the attempt. */
    final void openSession(int mine, Consumer<Long> opened) {
        note("wants a session");
        askStore(node -> world.store(node).grantLease(0, LEASE), mine, lease -> {
            session = lease.id();
            keepAlive(lease.id(), mine);
            opened.accept(lease.id());
        });
    }

    private void keepAlive(long lease, int mine) {
        if (attempt == mine) {
            anyNode().ifPresent(node -> world.store(node).keepAlive(lease));
            simulation().after(RENEW_EVERY, () -> keepAlive(lease, mine));
        }
    }

    final long session() {
        return session;
    }

    final void endSession() {
        note("has its session " + Long.toHexString(session) + " ended");
        anyNode().ifPresent(node -> world.store(node).revokeLease(session));
    }

    final Optional<NodeId> anyNode() {
        return world.stores().anyNode(randomness);
    }

    /** Sends to any node, and restarts on an error or without a response. */
    final <T> void askStore(Function<NodeId, CompletableFuture<Reply<T>>> question, int mine, Consumer<T> done) {
        request(question, mine, outcome -> {
            if (attempt != mine) {
                return;
            }
            if (outcome instanceof Reply.Done<T>(T value, Reply.Header _)) {
                done.accept(value);
            } else {
                beginSoon(mine);
            }
        });
    }

    /** Sends to any node, and restarts without a response. A late response is still delivered. */
    final <T> void request(
            Function<NodeId, CompletableFuture<Reply<T>>> question, int mine, Consumer<Reply<T>> responded) {
        simulation().after(NO_ANSWER_AFTER, () -> beginSoon(mine));
        Optional<NodeId> node = anyNode();
        if (node.isEmpty()) {
            return;
        }
        world.requested();
        note("asks " + node.get());
        question.apply(node.get()).thenAccept(outcome -> {
            if (outcome instanceof Reply.Unknown<?>) {
                world.endedUnknown();
            }
            responded.accept(outcome);
        });
    }

    final void note(String what) {
        simulation().note(name + " " + what);
    }

    @Override
    public final String toString() {
        return name;
    }
}
