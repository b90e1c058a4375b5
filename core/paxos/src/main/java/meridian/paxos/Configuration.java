package meridian.paxos;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The acceptors of one epoch. They change in two steps, with a joint epoch in which {@link Proposer#migrate} runs.
 *
 * @param incoming those of the next epoch; empty unless this one is joint
 */
public record Configuration(long epoch, List<AcceptorId> acceptors, List<AcceptorId> incoming) {
    public Configuration {
        acceptors = List.copyOf(acceptors);
        incoming = List.copyOf(incoming);
    }

    public boolean isJoint() {
        return !incoming.isEmpty();
    }

    public Configuration joint(List<AcceptorId> next) {
        return new Configuration(epoch + 1, acceptors, next);
    }

    /** Only after a migration that ran within this epoch. */
    public Configuration completed() {
        return new Configuration(epoch + 1, incoming, List.of());
    }

    public Configuration aborted() {
        return new Configuration(epoch + 1, acceptors, List.of());
    }

    public List<AcceptorId> all() {
        return isJoint()
                ? Stream.concat(acceptors.stream(), incoming.stream())
                        .distinct()
                        .toList()
                : acceptors;
    }

    /** How many of these there are beyond a quorum; negative if they are not a quorum. */
    public int spare(Predicate<AcceptorId> present) {
        return isJoint() ? Math.min(spare(acceptors, present), spare(incoming, present)) : spare(acceptors, present);
    }

    private static int spare(List<AcceptorId> group, Predicate<AcceptorId> present) {
        int count = 0;
        for (AcceptorId each : group) {
            count += present.test(each) ? 1 : 0;
        }
        return count - (group.size() / 2 + 1);
    }

    boolean isQuorum(Predicate<AcceptorId> present) {
        return spare(present) >= 0;
    }
}
