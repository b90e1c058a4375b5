package meridian.postgres.proxy;

import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * What the database's name in a startup message stands for: {@code [SERVER.]DATABASE[.pooler]}. A server has the name of its first
 * database, and admins can create more in it.
 */
record Destination(String server, String database) {
    static final String POOLER = ".pooler";

    /** Each server has these. */
    static final Set<String> BUILT_IN = Set.of("postgres", "template1");

    /**
     * Returns the databases that a name may stand for.
     *
     * @param name without {@link #POOLER}
     * @param role a client sends it as the name if it was given none
     * @param servers those that the user may use
     * @param holders returns those of the given servers that have a database
     */
    static List<Destination> candidates(
            String name, String role, List<String> servers, BiFunction<List<String>, String, List<String>> holders) {
        if (servers.contains(name)) {
            return List.of(new Destination(name, name));
        }
        String[] parts = name.split("\\.", 2);
        boolean isQualified = servers.contains(parts[0]);
        String database = isQualified ? parts[1] : name;
        List<String> asked = isQualified ? List.of(parts[0]) : servers;
        List<String> found = BUILT_IN.contains(database) ? asked : holders.apply(asked, database);
        return found.isEmpty() && name.equals(role)
                ? servers.stream().map(each -> new Destination(each, each)).toList()
                : found.stream().map(each -> new Destination(each, database)).toList();
    }

    /** Returns the name that no other database has. */
    @Override
    public String toString() {
        return server.equals(database) ? server : server + "." + database;
    }
}
