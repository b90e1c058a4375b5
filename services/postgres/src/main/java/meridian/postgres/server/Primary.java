package meridian.postgres.server;

import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Poll;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Quorum;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.failover.Topology;

/** What the node does with the server that it has promoted. */
public final class Primary {
    private static final String SLOT_PREFIX = "meridian_standby_";
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(5);

    private static final int PAGE_BYTES = 8192;
    private static final int PAGE_HEADER_BYTES_MAX = 40;

    private final Server server;
    private final SqlSession sql;
    private final Replica self;
    private final long epoch;

    /** The end of the first record of the timeline, or later. */
    private final long start;

    private volatile Position committed = Position.UNKNOWN;

    /** No commit after this position was acknowledged by an earlier target than that of the version. */
    private long barrier;

    private long barrierVersion;
    private long confirmed;

    private Primary(Server server, Replica self, long epoch) {
        this.server = server;
        this.sql = server.sql();
        this.self = self;
        this.epoch = epoch;
        this.start = flushed();
    }

    /** If this fails, the server must be stopped. */
    public static Primary promote(Server server, Replica self, long epoch) {
        server.data().timelines().reserveBelow(epoch);
        server.promote();
        Poll.until(
                Duration.ofMinutes(1),
                () -> server.failure().isPresent()
                        || (server.has(Server.Event.ACCEPTS_CONNECTIONS)
                                && server.sql().holds("NOT pg_is_in_recovery()")));
        long timeline = Timelines.of(server.sql().value("SELECT pg_walfile_name(pg_current_wal_insert_lsn())"));
        if (timeline != epoch) {
            throw new PostgresException("the promotion in epoch " + epoch + " began timeline " + timeline);
        }
        return new Primary(server, self, epoch);
    }

    static String slot(String node) {
        return SLOT_PREFIX
                + (node.matches("[a-z0-9]{1,40}")
                        ? node
                        : "_"
                                + HexFormat.of()
                                        .formatHex(
                                                Hashes.sha256()
                                                        .digest(Bytes.utf8(node).array()),
                                                0,
                                                8));
    }

    public long epoch() {
        return epoch;
    }

    /** Returns a recent position that a quorum has flushed, and that each later primary must therefore have. */
    public Position committed() {
        return committed;
    }

    /** @param readOnly whether transactions are so by default */
    public Report lead(Database database, boolean readOnly) {
        Topology topology = database.topology();
        reconcileSlots(database.hosts());
        // PostgreSQL takes any replication client with a standby's name for that standby.
        sql.rows("SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE sync_priority > 0 AND usename <> '"
                + Roles.AGENT + "'");
        List<List<String>> replayed = standbys("true");
        List<String> streaming = ids(replayed);
        Map<String, String> parameters = parameters(database, streaming);
        if (readOnly) {
            parameters.put("default_transaction_read_only", "on");
        }
        server.apply(parameters);
        String inEffect =
                "current_setting('synchronous_standby_names') = " + SqlSession.literal(standbyNames(topology.target()));
        if (!Poll.until(Duration.ofSeconds(1), () -> sql.holds(inEffect))) {
            server.reload(parameters);
        } else if (topology.isChangingQuorum()) {
            confirm(topology);
        }
        long flushed = flushed();
        recordProgress(flushed, topology.target(), replayed);
        return new Report(
                self,
                epoch,
                Report.Role.PRIMARY,
                new Position(epoch, flushed),
                confirmed,
                streaming,
                server.logicalSlots(database));
    }

    /** A recovery ends after a whole record, so only such positions are recorded. A flush ends within a record only at a page's boundary. */
    private void recordProgress(long flushed, Quorum quorum, List<List<String>> replayed) {
        long own = flushed % PAGE_BYTES > PAGE_HEADER_BYTES_MAX ? flushed : 0;
        server.data().flushed().raise(own);
        List<String> voters = others(quorum).map(Replica::id).toList();
        long onQuorum = quorum.size() == 1
                ? own
                : replayed.stream()
                        .filter(row -> voters.contains(row.getFirst()))
                        .map(row -> Position.parseLsn(row.getLast()))
                        .sorted(Comparator.reverseOrder())
                        .skip(quorum.size() - 2L)
                        .findFirst()
                        .orElse(0L);
        if (onQuorum >= Math.max(start, committed.lsn())) {
            committed = new Position(epoch, onQuorum);
        }
    }

    private Map<String, String> parameters(Database database, List<String> streaming) {
        Quorum quorum = database.topology().target();
        Map<String, String> parameters = Parameters.of(database);
        parameters.put("synchronous_standby_names", standbyNames(quorum));
        if (database.major() >= 17 && quorum.size() > 1 && quorum.isMetBy(streaming)) {
            // A change feed waits for all of these, so it sends nothing that a failover could lose.
            parameters.put(
                    "synchronized_standby_slots",
                    others(quorum)
                            .filter(each -> streaming.contains(each.id()))
                            .map(each -> slot(each.node()))
                            .collect(Collectors.joining(",")));
        } else if (database.major() >= 17 && quorum.size() > 1) {
            parameters.put(
                    "synchronized_standby_slots",
                    database.hosts().stream()
                            .filter(node -> !node.equals(self.node()))
                            .map(Primary::slot)
                            .collect(Collectors.joining(",")));
        }
        return parameters;
    }

    private Stream<Replica> others(Quorum quorum) {
        return quorum.voters().stream().filter(voter -> !voter.equals(self));
    }

    private String standbyNames(Quorum quorum) {
        String names =
                others(quorum).map(voter -> SqlSession.identifier(voter.id())).collect(Collectors.joining(", "));
        return quorum.size() == 1
                ? ""
                : "ANY " + (quorum.size() - 1) + " (" + (names.isEmpty() ? Parameters.NO_STANDBY : names) + ")";
    }

    /** A WAL sender might not have reloaded its configuration yet. The one that replaces it has. */
    private void confirm(Topology topology) {
        if (barrierVersion != topology.version()) {
            if (!sql.holds(
                    "coalesce(bool_and(pg_terminate_backend(active_pid, 2000)), true) FROM pg_replication_slots WHERE active AND slot_name ^@ '"
                            + SLOT_PREFIX + "'")) {
                return;
            }
            barrier = flushed();
            barrierVersion = topology.version();
        }
        if (topology.target().isMetBy(ids(standbys("flush_lsn >= '" + new Position(epoch, barrier).lsnText() + "'")))) {
            confirmed = barrierVersion;
        }
    }

    private long flushed() {
        return Position.parseLsn(sql.value("SELECT pg_current_wal_flush_lsn()"));
    }

    /** Returns the id and the replayed LSN of each streaming standby. */
    private List<List<String>> standbys(String condition) {
        return sql.rows(
                "SELECT application_name, coalesce(max(replay_lsn), '0/0') FROM pg_stat_replication WHERE state = 'streaming' AND usename = '"
                        + Roles.AGENT + "' AND " + condition + " GROUP BY 1");
    }

    private static List<String> ids(List<List<String>> standbys) {
        return standbys.stream().map(List::getFirst).toList();
    }

    /** A slot that has exceeded {@code max_slot_wal_keep_size} is created again, and its standby takes a new copy. */
    private void reconcileSlots(List<String> hosts) {
        String wanted = hosts.stream()
                .filter(node -> !node.equals(self.node()))
                .map(Primary::slot)
                .collect(Collectors.joining(",", "'{", "}'::name[]"));
        sql.rows("""
                SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
                WHERE slot_name ^@ '%s' AND NOT active AND (wal_status = 'lost' OR slot_type <> 'physical' OR slot_name <> ALL (%s));
                SELECT pg_create_physical_replication_slot(name, true) FROM unnest(%2$s) name WHERE name NOT IN (SELECT slot_name FROM pg_replication_slots)
                LIMIT current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots)""".formatted(SLOT_PREFIX, wanted));
    }

    /** Whether a standby at this position can follow as it is. If not, it is going to run {@code pg_rewind}, which needs a checkpoint. */
    public boolean admits(Position position) {
        boolean prefix = server.data().timelines().contains(epoch, position);
        if (!prefix) {
            checkpoint(CHECKPOINT_TIMEOUT);
        }
        return prefix;
    }

    /** Writes the changed pages while clients still work, so that the shutdown is short. */
    public void prepareShutdown(Duration timeout) {
        try {
            checkpoint(timeout);
        } catch (PostgresException _) {
            // The shutdown writes the rest.
        }
    }

    private void checkpoint(Duration timeout) {
        try (SqlSession own = server.data().session("postgres", timeout)) {
            own.rows("CHECKPOINT");
        }
    }
}
