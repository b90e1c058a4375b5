package meridian.base;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The result of comparing replicas that should be equal.
 *
 * @param agreeing the replicas that have the value of a majority of the voters, and of all that have responded; empty if there is no such value
 * @param differing the other replicas; without a majority all of them, unless their values are equal
 */
public record Verdict(List<String> agreeing, List<String> differing) {
    /** @param values of the replicas that have responded, by node */
    public static Verdict of(Map<String, ?> values, Collection<String> voters) {
        List<String> nodes = values.keySet().stream().sorted().toList();
        List<String> agreeing = nodes.stream()
                .filter(node -> voters.stream()
                                .filter(voter -> Objects.equals(values.get(voter), values.get(node)))
                                .count()
                        > voters.size() / 2)
                .filter(node -> Collections.frequency(values.values(), values.get(node)) > values.size() / 2)
                .toList();
        boolean equal = values.values().stream().distinct().count() <= 1;
        return new Verdict(
                agreeing,
                nodes.stream()
                        .filter(node -> !equal && !agreeing.contains(node))
                        .toList());
    }

    /** Whether a majority contradicts the replica, and can replace its data. */
    public boolean outvotes(String node) {
        return !agreeing.isEmpty() && differing.contains(node);
    }
}
