package meridian.postgres.failover;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import meridian.cluster.Survival;

/**
 * Any {@code size} of the voters. The primary is one of them.
 *
 * @param size may exceed the number of voters: then nothing commits
 */
public record Quorum(List<Replica> voters, int size) {
    public Quorum {
        voters = voters.stream()
                .distinct()
                .sorted(Comparator.comparing(Replica::id))
                .toList();
    }

    /** A majority that never fits into the failure domain that the database has to survive. */
    public static Quorum of(Stream<Replica> replicas, Survival survival) {
        List<Replica> voters = replicas.distinct().toList();
        List<String> regions = voters.stream().map(Replica::region).toList();
        int inOneRegion = regions.stream()
                .mapToInt(each -> Collections.frequency(regions, each))
                .max()
                .orElse(1);
        int half = voters.size() / 2;
        return new Quorum(
                voters,
                1
                        + switch (survival) {
                            case NONE -> 0;
                            case NODE -> half;
                            case ZONE -> Math.max(half, 1);
                            case REGION -> Math.max(half, inOneRegion);
                        });
    }

    /** Returns whether each quorum of the other is also one of this. */
    boolean covers(Quorum other) {
        return size <= other.size && voters.containsAll(other.voters);
    }

    /** Returns a quorum that covers both. */
    Quorum covering(Quorum other) {
        return new Quorum(Stream.concat(voters.stream(), other.voters.stream()).toList(), Math.min(size, other.size));
    }

    /** Whether each quorum includes one of these. */
    boolean isIntersectedBy(Collection<Replica> replicas) {
        return voters.stream().filter(replicas::contains).count() > Math.max(0, voters.size() - size);
    }

    /** @param ids of the standbys that acknowledge */
    public boolean isMetBy(Collection<String> ids) {
        return 1 + voters.stream().map(Replica::id).filter(ids::contains).count() >= size;
    }

    public boolean hasVoterOn(String node) {
        return voters.stream().map(Replica::node).anyMatch(node::equals);
    }
}
