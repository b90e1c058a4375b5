package meridian.kafka.broker;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kafka.network.RequestChannel;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.patch.RequestQueue;
import meridian.net.LinkStatus;
import meridian.server.Tasks;
import org.apache.kafka.network.Request;

/**
 * Applies {@code region cut} and simulated round trips to the requests of other brokers. It is used only with {@code links.shaping-allowed}.
 */
public final class SimulatedLinks implements RequestQueue.Interceptor {
    /** The client ids of Kafka's brokers and of our own clients have the broker's id as their first number. */
    private static final Pattern BROKER_ID = Pattern.compile("\\d{1,9}");

    /** More than the default of {@code replica.fetch.wait.max.ms}. */
    private static final Duration FETCH_WAIT_MAX = Duration.ofMillis(700);

    private volatile Shapes shapes = Shapes.NONE;

    /** By the ids of the other brokers. */
    public record Shapes(Set<Integer> cut, Map<Integer, Long> roundTripNanos) {
        static final Shapes NONE = new Shapes(Set.of(), Map.of());

        public static Shapes of(List<LinkStatus> links, BrokerMap brokers) {
            Shapes shapes = new Shapes(new HashSet<>(), new HashMap<>());
            for (LinkStatus link : links) {
                BrokerMap.Entry broker = brokers.brokers().get(link.peer().name());
                if (broker != null && link.shape().cut()) {
                    shapes.cut.add(broker.id());
                } else if (broker != null && link.shape().delay().isPositive()) {
                    shapes.roundTripNanos.put(
                            broker.id(), 2 * link.shape().delay().toNanos());
                }
            }
            return shapes;
        }
    }

    /** After a cut it returns when the fetches that were waiting for messages have ended. */
    void set(Shapes next) {
        boolean cutsMore = !shapes.cut.containsAll(next.cut);
        shapes = next;
        if (cutsMore) {
            LockSupport.parkNanos(FETCH_WAIT_MAX.toNanos());
        }
    }

    /** Zero for a request of a client. */
    private static int sender(Request request) {
        String listener = request.context().listenerName.value();
        Matcher id = BROKER_ID.matcher(request.context().clientId());
        return (listener.equals(BrokerSettings.BROKERS) || listener.equals(BrokerSettings.CONTROLLERS)) && id.find()
                ? Integer.parseInt(id.group())
                : 0;
    }

    /**
     * Drops or delays the request, and returns whether it has. Kafka reads a connection's next request after the response, so delays keep
     * the order and are bounded in number.
     */
    @Override
    public boolean intercept(Request request, RequestChannel channel, Runnable deliver) {
        int sender = sender(request);
        if (shapes.cut.contains(sender)) {
            channel.closeConnection(request, Map.of());
            request.releaseBuffer();
            return true;
        }
        long delay = shapes.roundTripNanos.getOrDefault(sender, 0L);
        if (delay > 0) {
            CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Tasks.VIRTUAL)
                    .execute(deliver);
        }
        return delay > 0;
    }
}
