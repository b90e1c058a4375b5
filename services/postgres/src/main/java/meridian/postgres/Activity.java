package meridian.postgres;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.postgres.proxy.Router;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.Roles;
import meridian.postgres.server.SqlSession;

/** Lists the sessions, locks and slowest statements of a database. The lists are limited in length. */
public record Activity(List<Session> sessions, List<Lock> locks, List<Statement> statements) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final String SESSIONS = """
            SELECT pid, usename, datname, application_name, state, coalesce((extract(epoch FROM now() - state_change) * 1000)::bigint, 0),
              left(query, 500) FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename <> '%s'
            ORDER BY state = 'idle', state_change LIMIT 100""".formatted(Roles.AGENT);

    /** Only the tables of the first database have a name here. */
    private static final String LOCKS = """
            SELECT pid, coalesce(c.oid::regclass::text, locktype), mode, CASE WHEN NOT granted THEN array_to_string(pg_blocking_pids(pid), ', ') END
            FROM pg_locks LEFT JOIN pg_database d ON d.oid = database LEFT JOIN pg_class c ON c.oid = relation AND datname = current_database()
            WHERE pid IS NOT NULL AND (NOT granted OR locktype = 'advisory' OR relkind IN ('r', 'p', 'm') AND relation >= 16384)
            ORDER BY granted, pid LIMIT 100""";

    private static final String STATEMENTS = """
            SELECT left(query, 500), calls, mean_exec_time, total_exec_time FROM public.pg_stat_statements
            WHERE userid <> '%s'::regrole AND query !~ 'pg_event_trigger_ddl_commands'
            ORDER BY mean_exec_time DESC LIMIT 20""".formatted(Roles.AGENT);

    /**
     * @param client its address; empty if its node does not respond
     * @param millis since the state has begun
     * @param query the running statement, or the last one
     */
    public record Session(
            String node,
            int pid,
            String user,
            String database,
            String client,
            String application,
            String state,
            long millis,
            String query) {}

    /** @param waitsFor the ids of the processes that block it; empty if the lock is granted */
    public record Lock(String node, int pid, String object, String mode, String waitsFor) {}

    /** The statistics of {@code pg_stat_statements}. */
    public record Statement(String node, String query, long calls, double meanMillis, double totalMillis) {}

    /** Returns that of the server on this node, without the addresses of its clients. */
    static Activity of(String node, DataDirectory data, String database) {
        try (SqlSession first = data.session(database, TIMEOUT);
                SqlSession builtIn = data.session("postgres", TIMEOUT)) {
            return new Activity(
                    builtIn.rows(SESSIONS).stream()
                            .map(row -> new Session(
                                    node,
                                    Integer.parseInt(row.get(0)),
                                    row.get(1),
                                    row.get(2),
                                    "",
                                    row.get(3),
                                    row.get(4),
                                    Math.max(0, Long.parseLong(row.get(5))),
                                    row.get(6)))
                            .toList(),
                    first.rows(LOCKS).stream()
                            .map(row ->
                                    new Lock(node, Integer.parseInt(row.get(0)), row.get(1), row.get(2), row.get(3)))
                            .toList(),
                    builtIn.holds(
                                    "to_regclass('public.pg_stat_statements') IS NOT NULL AND current_setting('shared_preload_libraries') ~ 'pg_stat_statements'")
                            ? builtIn.rows(STATEMENTS).stream()
                                    .map(row -> new Statement(
                                            node,
                                            row.get(0),
                                            Long.parseLong(row.get(1)),
                                            Double.parseDouble(row.get(2)),
                                            Double.parseDouble(row.get(3))))
                                    .toList()
                            : List.of());
        }
    }

    /** Combines those of all servers, and adds the addresses of the clients. */
    static Activity combine(Collection<Activity> servers, List<Router.Client> clients) {
        Map<String, String> addresses = new HashMap<>();
        clients.forEach(each -> addresses.put(each.host() + "/" + each.pid(), each.address()));
        return new Activity(
                servers.stream()
                        .flatMap(each -> each.sessions.stream())
                        .map(each -> new Session(
                                each.node,
                                each.pid,
                                each.user,
                                each.database,
                                addresses.getOrDefault(each.node + "/" + each.pid, ""),
                                each.application,
                                each.state,
                                each.millis,
                                each.query))
                        .sorted(Comparator.comparing(each -> each.state.equals("idle")))
                        .toList(),
                servers.stream()
                        .flatMap(each -> each.locks.stream())
                        .sorted(Comparator.comparing(each -> each.waitsFor.isEmpty()))
                        .toList(),
                servers.stream()
                        .flatMap(each -> each.statements.stream())
                        .sorted(Comparator.comparingDouble(Statement::meanMillis)
                                .reversed())
                        .toList());
    }
}
