package meridian.postgres.catalog;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Topology;
import org.jspecify.annotations.Nullable;

/**
 * A database, which has PostgreSQL servers of its own.
 *
 * @param id the name with a random suffix; never reused
 * @param major the version of PostgreSQL
 * @param origin null unless it is restored from a backup
 * @param upgradedFrom null unless it has taken the place of a database with an older version
 * @param nodes where its replicas should be
 */
public record Database(
        String name,
        String id,
        Password password,
        int major,
        @Nullable Origin origin,
        Spec spec,
        List<String> nodes,
        Topology topology,
        @Nullable Predecessor upgradedFrom) {
    /** The regular expression for its name. */
    public static final String NAME = "(?!postgres$|template[01]$)[a-z][a-z0-9_-]{0,39}";

    /**
     * @param timeline the newest one of the source
     * @param target the parameters that end the recovery; none for the end of the archive
     */
    public record Origin(String name, String id, Backup backup, long timeline, Map<String, String> target) {}

    /** @param node of its primary, which has all its commits */
    public record Predecessor(String id, int major, String node) {}

    public Database(
            String name,
            String id,
            Password password,
            int major,
            @Nullable Origin origin,
            Spec spec,
            List<String> nodes,
            Topology topology) {
        this(name, id, password, major, origin, spec, nodes, topology, null);
    }

    /** Returns whether it has yet to take its data from the database with this id. */
    boolean needs(String source) {
        return topology.isNew()
                && ((origin != null && origin.id.equals(source))
                        || (upgradedFrom != null && upgradedFrom.id.equals(source)));
    }

    /** The nodes that run a server: those of the placement, and those whose replica still votes. */
    public List<String> hosts() {
        return Stream.concat(
                        nodes.stream(), topology.recorded().voters().stream().map(Replica::node))
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether it has a primary, and the replicas of its placement are its voters. */
    public boolean isSettled() {
        return topology.elected()
                && topology.successor().isEmpty()
                && !topology.isChangingQuorum()
                && topology.target().voters().size() == nodes.size()
                && nodes.stream().allMatch(topology.target()::hasVoterOn);
    }

    public Database with(Topology next) {
        return new Database(name, id, password, major, origin, spec, nodes, next, upgradedFrom);
    }

    public Database with(Spec next, List<String> placed) {
        return new Database(name, id, password, major, origin, next, placed, topology, upgradedFrom);
    }
}
