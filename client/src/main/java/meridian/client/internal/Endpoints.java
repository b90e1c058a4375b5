package meridian.client.internal;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import meridian.client.Machine;
import org.jspecify.annotations.Nullable;

/**
 * Load balancing over the nodes. Each serves linearizable reads, so reads are round-robin; writes go to the leader, to
 * which others would only forward them. A failed node is avoided for a while, unless all have failed.
 */
public final class Endpoints implements AutoCloseable {
    private final List<Endpoint> all;
    private final AtomicInteger turn = new AtomicInteger((int) (Machine.random() >>> 33));
    private volatile @Nullable Endpoint leader;

    public Endpoints(List<Endpoint> all) {
        this.all = List.copyOf(all);
    }

    List<Endpoint> all() {
        return all;
    }

    /** @param failed the node that has just failed this request: another one is chosen if possible */
    public Endpoint next(Idempotency effect, @Nullable Endpoint failed) {
        Endpoint chosen = effect == Idempotency.READ ? nextInTurn(failed) : leaderOrNext(failed);
        chosen.wake();
        return chosen;
    }

    private Endpoint leaderOrNext(@Nullable Endpoint failed) {
        Endpoint known = leader;
        return known != null && !known.equals(failed) && !known.isResting() ? known : nextInTurn(failed);
    }

    private Endpoint nextInTurn(@Nullable Endpoint failed) {
        int first = Math.floorMod(turn.getAndIncrement(), all.size());
        List<Endpoint> others = IntStream.range(first, first + all.size())
                .mapToObj(i -> all.get(i % all.size()))
                .filter(endpoint -> !endpoint.equals(failed))
                .toList();
        return others.stream()
                .filter(endpoint -> !endpoint.isResting())
                .findFirst()
                .or(() -> others.stream().min(Comparator.comparingLong(Endpoint::restNanos)))
                .orElseGet(all::getFirst);
    }

    /** @param member 0 if no leader is known */
    public void isLedBy(long member) {
        leader = all.stream()
                .filter(endpoint -> member != 0 && endpoint.member() == member)
                .findFirst()
                .orElse(null);
    }

    boolean isLeader(Endpoint endpoint) {
        return endpoint.equals(leader);
    }

    @Override
    public void close() {
        all.forEach(endpoint -> endpoint.channel().shutdownNow());
    }
}
