package meridian.kafka;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import meridian.cluster.ClusterMember.Liveness;

/**
 * Decides when a broker that is cut off from most nodes disconnects its clients.
 *
 * <p>Such a broker does not learn that its partitions have new leaders, and keeps telling its clients that it leads them. They
 * would stay for minutes, and get neither messages nor acknowledgements. When it refuses them, they ask the other brokers.
 */
final class Isolation {
    /** A broker refuses clients once it has been cut off for this long. A short stall is over by then, and its partitions have new leaders. */
    static final Duration BEGIN = Duration.ofSeconds(10);

    /** A broker accepts clients again once it has been cut off for this long, since those that are left reach no other broker. */
    static final Duration END = Duration.ofMinutes(1);

    private OptionalLong sinceNanos = OptionalLong.empty();

    /** @param members of the whole cluster, this node included. A stopped one cannot have taken over */
    boolean refusesClients(List<Liveness> members, long nowNanos) {
        long silent = members.stream()
                .filter(each -> each == Liveness.SUSPECT || each == Liveness.DEAD)
                .count();
        if (2 * silent <= members.size()) {
            sinceNanos = OptionalLong.empty();
            return false;
        }
        if (sinceNanos.isEmpty()) {
            sinceNanos = OptionalLong.of(nowNanos);
        }
        long elapsed = nowNanos - sinceNanos.getAsLong();
        return elapsed >= BEGIN.toNanos() && elapsed < END.toNanos();
    }
}
