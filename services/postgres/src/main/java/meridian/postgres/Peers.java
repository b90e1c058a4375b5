package meridian.postgres;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Position;
import meridian.postgres.proxy.Router;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.Installation;
import meridian.postgres.server.Parameters;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Primary;
import meridian.postgres.server.Roles;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;
import meridian.postgres.verify.Verifier;
import meridian.server.Refusal;

/** The calls between nodes, with their handlers. All methods block. */
final class Peers {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SWITCHOVER_CHECK_TIMEOUT = Duration.ofSeconds(30);
    private static final String TABLES = """
            SELECT schemaname || '.' || s.relname, greatest(n_live_tup, reltuples::bigint, 0) FROM pg_stat_user_tables s JOIN pg_class c ON c.oid = relid
            ORDER BY 2 DESC, 1 LIMIT 100""";

    final Extensions extensions;
    private final Cluster cluster;
    private final Rpc<Boolean, Statuses> statuses;
    private final Rpc<Boolean, Integer[]> versions;
    private final Rpc<Offer, Boolean> offer;
    private final Rpc<Database, String> check;
    private final Rpc<Database, SqlApi.Contents> contents;
    private final Rpc<Named, Activity> activity;
    private final Rpc<Named, Boolean> has;
    private final Rpc<Named, Boolean> ensure;
    private final Rpc<String, Boolean> restart;
    private final Rpc<String, Boolean> rebuild;
    private final Rpc<String, Boolean> acceptLoss;
    private final Rpc<Database, String> verify;
    private final Rpc<Comparison, Verifier.Answer> compare;
    private final Rpc<String, String> archive;
    private final Rpc<String, String[]> log;

    private record Statuses(Map<String, InstanceStatus> byDatabase) {}

    /** A database within the server that has this id. */
    private record Named(String server, String database) {}

    private record Comparison(String database, Verifier.Question question) {}

    private record Offer(String database, long epoch, Position position) {}

    Peers(Cluster cluster, Instances local) {
        this.cluster = cluster;
        this.extensions = new Extensions(cluster, local);
        this.statuses = serve("status", Boolean.class, Statuses.class, _ -> new Statuses(local.statuses()));
        this.versions = serve(
                "versions",
                Boolean.class,
                Integer[].class,
                _ -> local.installations().stream().map(Installation::major).toArray(Integer[]::new));
        this.offer = serve("offer", Offer.class, Boolean.class, call -> {
            Instance instance = local.require(call.database);
            Optional<Primary> primary = instance.primary();
            if (primary.isEmpty()
                    || primary.get().epoch() != call.epoch
                    || !instance.admission().isPrimaryOf(call.epoch)) {
                throw new Refusal(
                        Refusal.Code.UNAVAILABLE, "This node is not the primary of epoch " + call.epoch + ".");
            }
            return primary.get().admits(call.position);
        });
        this.check = serve(
                "check",
                Database.class,
                String.class,
                database -> local.require(database.id()).data().check(Parameters.of(database)));
        this.contents = serve(
                "contents",
                Database.class,
                SqlApi.Contents.class,
                database -> inspect(local.require(database.id()).data(), database));
        this.activity = cluster.rpc(
                Rpc.Spec.bulk("postgres-activity", Named.class, Activity.class),
                call -> Activity.of(
                        cluster.self().node().name(), local.require(call.server).data(), call.database));
        this.has = serve(
                "has-database",
                Named.class,
                Boolean.class,
                call -> local.require(call.server).admission().hasDatabase(call.database));
        this.ensure = serve("ensure-database", Named.class, Boolean.class, call -> {
            Instance instance = local.require(call.server);
            if (!instance.admission().hasDatabase(call.database)) {
                try (SqlSession sql = instance.data().session("postgres", Server.QUERY_TIMEOUT)) {
                    sql.rows(Roles.createDatabase(call.database));
                }
            }
            return true;
        });
        this.restart = serve("restart", String.class, Boolean.class, id -> {
            local.require(id).restart();
            return true;
        });
        this.rebuild = serve("rebuild", String.class, Boolean.class, id -> {
            local.require(id).rebuild();
            return true;
        });
        this.acceptLoss = serve("accept-loss", String.class, Boolean.class, id -> {
            local.require(id).acceptLoss();
            return true;
        });
        this.verify = serve(
                "verify",
                Database.class,
                String.class,
                database -> local.require(database.id()).integrity().checkBeforeSwitchover(database));
        this.compare = cluster.rpc(
                Rpc.Spec.bulk("postgres-compare", Comparison.class, Verifier.Answer.class),
                call -> local.require(call.database).integrity().answer(call.question));
        this.archive = serve(
                "archive",
                String.class,
                String.class,
                id -> local.require(id).maintenance().archiveNow());
        this.log = cluster.rpc(
                Rpc.Spec.bulk("postgres-log", String.class, String[].class),
                id -> local.require(id).log().tail().toArray(String[]::new));
    }

    private <Q, R> Rpc<Q, R> serve(String name, Class<Q> request, Class<R> response, Rpc.Handler<Q, R> handler) {
        return cluster.rpc(Rpc.Spec.of("postgres-" + name, request, response), handler);
    }

    private static SqlApi.Contents inspect(DataDirectory data, Database database) {
        try (SqlSession sql = data.session(database.name(), STATUS_TIMEOUT)) {
            return new SqlApi.Contents(
                    Long.parseLong(sql.value("SELECT pg_database_size(current_database())")),
                    sql.values("SELECT name FROM pg_settings WHERE pending_restart"),
                    sql.rows(TABLES).stream()
                            .map(row -> new SqlApi.TableRows(row.getFirst(), Long.parseLong(row.getLast())))
                            .toList(),
                    sql.values(
                            "SELECT datname FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1', current_database()) ORDER BY 1 LIMIT 100"),
                    Slots.dead(data));
        }
    }

    /** The replicas on the nodes that respond, by the database's id and then by node. */
    Map<String, Map<String, InstanceStatus>> survey(List<Database> databases) {
        Set<NodeId> hosts = cluster.nodes(member -> member.isAlive()
                && databases.stream()
                        .anyMatch(each -> each.hosts().contains(member.node().name())));
        Map<String, Map<String, InstanceStatus>> all = new HashMap<>();
        PostgresException.await(statuses.callEach(hosts, true, STATUS_TIMEOUT))
                .forEach((host, found) -> found.byDatabase.forEach((id, status) ->
                        all.computeIfAbsent(id, _ -> new TreeMap<>()).put(host.name(), status)));
        return all;
    }

    Map<String, InstanceStatus> survey(Database database) {
        return survey(List.of(database)).getOrDefault(database.id(), Map.of());
    }

    /** By major version, the responding nodes that have it. */
    NavigableMap<Integer, Set<NodeId>> versions() {
        NavigableMap<Integer, Set<NodeId>> all = new TreeMap<>();
        PostgresException.await(versions.callAll(true, TIMEOUT))
                .forEach((host, majors) -> Stream.of(majors)
                        .forEach(major ->
                                all.computeIfAbsent(major, _ -> new TreeSet<>()).add(host)));
        return all;
    }

    /** Whether a standby at this position can follow the primary. Empty if that does not serve. */
    Optional<Boolean> offer(Database database, Position position) {
        return askPrimary(
                database, offer, new Offer(database.id(), database.topology().epoch(), position), TIMEOUT);
    }

    Optional<SqlApi.Contents> contents(Database database) {
        return askPrimary(database, contents, database, STATUS_TIMEOUT);
    }

    Activity activity(Database database, List<Router.Client> clients) {
        return Activity.combine(
                PostgresException.await(activity.callEach(
                                aliveHosts(database), new Named(database.id(), database.name()), STATUS_TIMEOUT))
                        .values(),
                clients);
    }

    private Set<NodeId> aliveHosts(Database database) {
        return cluster.nodes(member ->
                member.isAlive() && database.hosts().contains(member.node().name()));
    }

    /** Returns the names of the servers that have a database. A standby may lag, so it is asked only if the primary does not respond. */
    List<String> holders(List<Database> servers, String database) {
        return servers.stream()
                .gather(Gatherers.mapConcurrent(Math.max(1, servers.size()), server -> {
                    Named named = new Named(server.id(), database);
                    boolean found = askPrimary(server, has, named, STATUS_TIMEOUT)
                            .orElseGet(() -> PostgresException.await(has.callEach(aliveHosts(server), named, TIMEOUT))
                                    .containsValue(true));
                    return Optional.of(server.name()).filter(_ -> found);
                }))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Creates a database within a server, unless it exists. Returns whether that has succeeded. */
    boolean ensure(Database server, String database) {
        return askPrimary(server, ensure, new Named(server.id(), database), Server.QUERY_TIMEOUT)
                .isPresent();
    }

    /** A position after all earlier commits, which are then in the archive. */
    Optional<String> archive(Database database) {
        return askPrimary(database, archive, database.id(), ARCHIVE_TIMEOUT);
    }

    private static <Q, R> Optional<R> askPrimary(Database database, Rpc<Q, R> rpc, Q request, Duration timeout) {
        List<NodeId> primary = database.topology().primary().map(replica -> new NodeId(replica.node())).stream()
                .toList();
        return PostgresException.await(rpc.callEach(primary, request, timeout)).values().stream()
                .findFirst();
    }

    /** Each responding replica's objection to the parameters, which is empty if it has none. */
    Collection<String> check(Database database) {
        return PostgresException.await(check.callAll(database, TIMEOUT)).values();
    }

    boolean restart(Database database, String host) {
        return PostgresException.await(restart.call(new NodeId(host), database.id(), TIMEOUT));
    }

    boolean rebuild(Database database, String host) {
        return PostgresException.await(rebuild.call(new NodeId(host), database.id(), TIMEOUT));
    }

    /** Lets a replica take part in elections although it is damaged. A node of version 1.0 does so anyway. */
    void acceptLoss(Database database, String host) {
        PostgresException.await(acceptLoss.callEach(List.of(new NodeId(host)), database.id(), TIMEOUT));
    }

    /** Checks a standby's files. Returns the damage that it has found in time; empty for none. */
    String verify(Database database, String host) {
        NodeId standby = new NodeId(host);
        return PostgresException.await(verify.callEach(List.of(standby), database, SWITCHOVER_CHECK_TIMEOUT))
                .getOrDefault(standby, "");
    }

    /** Returns the answers of the other replicas that respond, by node. */
    Map<String, Verifier.Answer> compare(Database database, Verifier.Question question) {
        Set<NodeId> others = new HashSet<>(aliveHosts(database));
        others.remove(cluster.self().node());
        Map<String, Verifier.Answer> answers = new TreeMap<>();
        PostgresException.await(compare.callEach(others, new Comparison(database.id(), question), TIMEOUT))
                .forEach((host, answer) -> answers.put(host.name(), answer));
        return answers;
    }

    String[] log(Database database, String host) {
        return PostgresException.await(log.call(new NodeId(host), database.id(), TIMEOUT));
    }
}
