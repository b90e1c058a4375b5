package meridian.postgres.failover;

import java.util.Set;

/**
 * What the {@link Coordinator} knows about damaged disks, besides the reports.
 *
 * @param restarted the nodes whose WAL may have lost its end unnoticed: they have not caught up with a primary since they started
 * @param damaged the nodes whose replica has damaged pages. Their WAL still counts
 * @param committed a position that a quorum is known to have had, from about a second before the last commit
 */
public record Evidence(Set<String> restarted, Set<String> damaged, Position committed) {
    public static final Evidence NONE = new Evidence(Set.of(), Set.of(), Position.UNKNOWN);
}
