package meridian.time;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Clock;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.net.LinkStatus;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the nodes' machine clocks over the cluster links. Each reports its machine's clock rather than its
 * disciplined one, to avoid timing loops.
 */
final class PeerClocks implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The first rounds are more frequent, so that a node with a wrong clock notices it soon after its start. */
    private static final Duration FIRST_INTERVAL = Duration.ofMillis(250);

    private static final int FIRST_ROUNDS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(PeerClocks.class);
    private static final Service TELL_CLOCK = Service.named("tell-clock", Service.Lane.URGENT);

    private final Transport transport;
    private final Predicate<NodeId> isMember;
    private final Timekeeper time;
    private final Ticker ticker;
    private final ScheduledExecutorService rounds =
            Executors.newSingleThreadScheduledExecutor(Tasks.threads("peer-clocks"));

    private PeerClocks(Transport transport, Predicate<NodeId> isMember, Timekeeper time, Ticker ticker) {
        this.isMember = isMember;
        this.transport = transport;
        this.time = time;
        this.ticker = ticker;
    }

    /** @param isMember the transport keeps its links to removed members, which must not count for a majority */
    static PeerClocks compare(
            Transport transport, Predicate<NodeId> isMember, Timekeeper time, Clock machine, Ticker ticker) {
        transport.serve(
                TELL_CLOCK,
                (_, _) -> CompletableFuture.completedFuture(
                        new ByteWriter(Long.BYTES).u64(machine.unixNanos()).toArray()));
        PeerClocks clocks = new PeerClocks(transport, isMember, time, ticker);
        clocks.rounds.execute(() -> clocks.round(0));
        return clocks;
    }

    private void round(int number) {
        Duration interval = number < FIRST_ROUNDS ? FIRST_INTERVAL : INTERVAL;
        rounds.schedule(() -> round(Math.min(number + 1, FIRST_ROUNDS)), interval.toMillis(), TimeUnit.MILLISECONDS);
        Set<NodeId> peers = transport.links().stream()
                .map(LinkStatus::peer)
                .filter(isMember)
                .collect(Collectors.toUnmodifiableSet());
        time.met(peers);
        peers.forEach(this::request);
    }

    private void request(NodeId peer) {
        long requested = ticker.nanos();
        transport
                .call(peer, TELL_CLOCK, new byte[0], TIMEOUT)
                .thenApply(reply -> new PeerClock(peer, requested, new ByteReader(reply).u64(), ticker.nanos()))
                .thenAcceptAsync(time::received, rounds)
                .exceptionally(failure -> {
                    LOG.debug("Failed to read the clock of {}", peer, failure);
                    return null;
                });
    }

    @Override
    public void close() {
        rounds.shutdownNow();
    }
}
