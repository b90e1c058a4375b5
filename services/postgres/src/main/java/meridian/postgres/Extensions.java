package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.postgres.catalog.Database;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.SqlSession;
import meridian.server.Refusal;
import meridian.store.log.FeatureLevel;

/** Creates the extensions that a database's settings name, as a superuser. Its methods block. */
final class Extensions {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CREATE_TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern TRUSTED = Pattern.compile("(?m)^trusted *= *'?(true|on|yes)");

    private final Instances local;
    private final Rpc<Wanted, String> check;
    private final Rpc<Wanted, String> create;

    private record Wanted(Database database, List<String> names) {}

    Extensions(Cluster cluster, Instances local) {
        this.local = local;
        this.check = cluster.rpc(Rpc.Spec.of("postgres-check-extensions", Wanted.class, String.class), this::problem);
        this.create =
                cluster.rpc(Rpc.Spec.of("postgres-create-extensions", Wanted.class, String.class), this::createHere);
    }

    /** Any replica may become the primary, so each of their nodes must have the extensions' files. */
    void requireAvailable(Database database, List<String> names) {
        Refusal.unless(
                local.node().group().featureLevel() >= FeatureLevel.DATABASE_OWNERS,
                REFUSED,
                "Older nodes would ignore its extensions: upgrade all nodes, and run `meridian upgrade finish`.");
        List<NodeId> nodes = database.nodes().stream().map(NodeId::new).toList();
        Map<NodeId, String> problems =
                PostgresException.await(check.callEach(nodes, new Wanted(database, names), CHECK_TIMEOUT));
        for (NodeId node : nodes) {
            String problem = problems.get(node);
            Refusal.unless(problem != null, UNAVAILABLE, node + " has not said whether it has the extensions.");
            Refusal.unless("".equals(problem), REFUSED, "On " + node + ", " + problem + ".");
        }
    }

    /** Returns why this node cannot have them; empty if it can. */
    private String problem(Wanted wanted) {
        int major = wanted.database.major();
        for (String name : wanted.names) {
            Optional<String> description = local.installations().stream()
                    .filter(each -> each.major() == major)
                    .findFirst()
                    .flatMap(each ->
                            each.controlFile(name, local.node().environment().disk()));
            if (description.isEmpty()) {
                return "PostgreSQL " + major + " has no extension " + name + ": install its package";
            }
            if (!local.config().extensions().contains(name)
                    && !TRUSTED.matcher(description.get()).find()) {
                return "the extension " + name + " is not in postgres.extensions";
            }
        }
        return "";
    }

    /** Returns when the standbys have them too. */
    void create(Database database, List<String> names) {
        NodeId primary = new NodeId(database.topology()
                .primary()
                .orElseThrow(() -> new Refusal(UNAVAILABLE, "The database has no primary to create its extensions."))
                .node());
        String error = PostgresException.await(create.call(primary, new Wanted(database, names), CREATE_TIMEOUT));
        Refusal.unless(error.isEmpty(), REFUSED, "Failed to create its extensions: " + error + ".");
    }

    private String createHere(Wanted wanted) {
        StringBuilder statements = new StringBuilder("SET LOCAL synchronous_commit = on");
        for (String name : wanted.names) {
            statements.append(
                    "; CREATE EXTENSION IF NOT EXISTS " + SqlSession.identifier(name) + " SCHEMA public CASCADE");
        }
        try (SqlSession sql =
                local.require(wanted.database.id()).data().session(wanted.database.name(), CREATE_TIMEOUT)) {
            sql.rows(statements.toString());
            return "";
        } catch (PostgresException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
