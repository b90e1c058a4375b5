package meridian.cache.persistence;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Where the shard map wants a shard. It may be stale, and differ between nodes.
 *
 * @param copies the configured number, including the primary
 * @param members of the cluster
 * @param staying the members that are not draining
 */
public record Assignment(
        String primary, List<String> replicas, int copies, List<String> members, List<String> staying) {
    /** With so many, a majority survives the loss of a disk. */
    private static final int VOTERS_MIN = 3;

    /** The map drops a node that is down, but it remains a voter until another one replaces it. */
    Set<String> voters(Set<String> current, Predicate<String> inSync) {
        Set<String> voters = new TreeSet<>(Set.of(primary));
        replicas.stream().filter(inSync).forEach(voters::add);
        fill(voters, staying.stream().filter(current::contains).toList(), copies);
        fill(voters, replicas, Math.min(copies, VOTERS_MIN));
        fill(voters, staying, Math.min(copies, VOTERS_MIN));
        return voters;
    }

    private static void fill(Set<String> voters, List<String> candidates, int size) {
        for (String node : candidates) {
            if (voters.size() < size) {
                voters.add(node);
            }
        }
    }
}
