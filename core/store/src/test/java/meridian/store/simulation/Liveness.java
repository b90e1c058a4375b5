package meridian.store.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.store.Reply;

/**
 * Liveness checks: recovery in bounded time once faults stop, first of a majority while the rest stays broken, then of
 * all nodes.
 */
final class Liveness {
    static final Duration WITHIN = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final StoreWorld world;
    private final List<? extends SimulatedCaller> callers;

    Liveness(StoreWorld world, List<? extends SimulatedCaller> callers) {
        this.world = world;
        this.callers = callers;
    }

    /** @param service the check for each healed node; throws on failure */
    void require(Consumer<NodeId> service) {
        callers.forEach(SimulatedCaller::retire);
        List<NodeId> core = world.healCore();
        world.await("agreement of " + core, WITHIN, () -> world.group().isConverged(core));
        core.forEach(service);
        world.healAll();
        world.await("agreement", WITHIN, world.group()::isConverged);
        world.await("an answer to every client", WITHIN, () -> callers.stream().allMatch(SimulatedCaller::isIdle));
        world.group().nodes().forEach(service);
    }

    /** Retries while the reply is "not applied"; "unknown" is an error in the absence of faults. */
    <T> Reply<T> untilApplied(String what, Supplier<CompletableFuture<Reply<T>>> write) {
        Duration end = world.simulation().now().plus(WITHIN);
        while (true) {
            switch (await(what, write.get())) {
                case Reply.NotApplied<T> refused -> waitOrFail(what, refused, end);
                case Reply.Unknown<T> unknown -> throw new AssertionError(what + " is unknown in peace: " + unknown);
                case Reply<T> reply -> {
                    return reply;
                }
            }
        }
    }

    private void waitOrFail(String what, Reply.NotApplied<?> refused, Duration end) {
        if (world.simulation().now().compareTo(end) > 0) {
            throw new AssertionError(what + " was not done within " + WITHIN + " of peace: " + refused);
        }
        world.simulation().runFor(PAUSE);
    }

    /** Waits for a response. */
    <T> T await(String what, CompletableFuture<T> response) {
        world.await(what, WITHIN, response::isDone);
        return response.join();
    }
}
