package meridian.paxos;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.base.NodeId;
import org.jspecify.annotations.Nullable;

/** Runs rounds, and measures the acceptors' round-trip times. */
final class Rounds {
    private static final long ROUND_TRIP_NANOS_MIN = 1_000_000;
    private static final long ROUND_TRIP_NANOS_MAX = 300_000_000;

    private final ProposerRuntime world;
    private final Map<NodeId, Long> roundTripNanos = new HashMap<>();

    Rounds(ProposerRuntime world) {
        this.world = world;
    }

    /** @param then is called once: when the condition is met or has become impossible */
    void run(Configuration configuration, Request request, Predicate<Round> enough, Consumer<Round> then) {
        start(configuration, request, enough, true, then);
    }

    /** As above, but once a quorum has responded the others get only one more round trip. */
    void runBriefly(Configuration configuration, Request request, Predicate<Round> enough, Consumer<Round> then) {
        start(configuration, request, enough, false, then);
    }

    private void start(
            Configuration configuration,
            Request request,
            Predicate<Round> enough,
            boolean waitsForAll,
            Consumer<Round> then) {
        Wait wait = new Wait(new Round(configuration), then);
        long begin = world.nanos();
        for (AcceptorId acceptor : configuration.all()) {
            world.send(new Request.Envelope(configuration.epoch(), acceptor, request), response -> {
                measure(acceptor.node(), response, begin);
                Round round = wait.round;
                if (round == null) {
                    return;
                }
                round.add(acceptor, response);
                if (enough.test(round) || round.isOver()) {
                    wait.end();
                } else if (!waitsForAll && round.hasQuorum()) {
                    world.after(longestRoundTrip(), wait::end);
                }
            });
        }
    }

    /** Retains nothing once it has finished, however late the last response is. */
    private static final class Wait {
        private @Nullable Round round;
        private Consumer<Round> then;

        Wait(Round round, Consumer<Round> then) {
            this.round = round;
            this.then = then;
        }

        void end() {
            if (round != null) {
                Round ended = round;
                round = null;
                then.accept(ended);
                then = _ -> {};
            }
        }
    }

    private void measure(NodeId node, Response response, long begin) {
        if (response instanceof Response.Unavailable) {
            roundTripNanos.remove(node);
        } else {
            roundTripNanos.merge(
                    node, Math.min(world.nanos() - begin, ROUND_TRIP_NANOS_MAX), (mean, last) -> (3 * mean + last) / 4);
        }
    }

    Duration longestRoundTrip() {
        return Duration.ofNanos(world.configuration().all().stream()
                .mapToLong(each -> roundTripNanos.getOrDefault(each.node(), 0L))
                .reduce(ROUND_TRIP_NANOS_MIN, Math::max));
    }
}
