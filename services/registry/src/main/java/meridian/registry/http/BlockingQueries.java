package meridian.registry.http;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.registry.catalog.RegistryException;
import meridian.registry.replica.Replica;

/** The requests that wait for a change, by topic. */
final class BlockingQueries {
    private final Replica replica;
    private final Limit limit;
    private final Map<Bytes, Set<Waiter>> byTopic = new HashMap<>();
    private int count;

    private record Waiter(long index, BooleanSupplier permitted, CompletableFuture<Boolean> done) {}

    BlockingQueries(Replica replica, Limit limit) {
        this.replica = replica;
        this.limit = limit;
        replica.onChange(this::changed);
    }

    /** Completes when the topic's index exceeds this one, or after the timeout. Completing it ends the wait. */
    synchronized CompletableFuture<Boolean> await(
            Bytes topic, long index, Duration timeout, BooleanSupplier permitted) {
        if (replica.snapshot().indexOf(topic) > index) {
            return CompletableFuture.completedFuture(true);
        }
        if (!limit.allows(count + 1L)) {
            throw RegistryException.overloaded("Too many blocking queries: " + limit.exceeded(count + 1L) + ".");
        }
        Waiter waiter = new Waiter(index, permitted, new CompletableFuture<>());
        byTopic.computeIfAbsent(topic, _ -> new HashSet<>()).add(waiter);
        count++;
        waiter.done.whenComplete((_, _) -> remove(topic, waiter));
        return waiter.done.completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized void remove(Bytes topic, Waiter waiter) {
        count--;
        byTopic.computeIfPresent(topic, (_, waiters) -> waiters.remove(waiter) && waiters.isEmpty() ? null : waiters);
    }

    private void changed(Replica.Change change) {
        waiters(change::affects).forEach((topic, waiters) -> {
            long index = change.snapshot().indexOf(topic);
            waiters.stream().filter(waiter -> index > waiter.index).forEach(waiter -> waiter.done.complete(true));
        });
    }

    /** Ends the queries whose credentials are no longer valid. */
    void endRevoked() {
        waiters(_ -> true).values().stream()
                .flatMap(List::stream)
                .filter(waiter -> !waiter.permitted.getAsBoolean())
                .forEach(waiter -> waiter.done.complete(false));
    }

    private synchronized Map<Bytes, List<Waiter>> waiters(Predicate<Bytes> topics) {
        return byTopic.entrySet().stream()
                .filter(each -> topics.test(each.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, each -> List.copyOf(each.getValue())));
    }

    synchronized int count() {
        return count;
    }
}
