package meridian.postgres.server;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import meridian.base.Poll;
import meridian.base.Ticker;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import org.jspecify.annotations.Nullable;

/** What the node does with a server in recovery. */
public final class Standby {
    /** A server announces that it is consistent shortly after it has replayed its WAL, or not at all. */
    private static final Duration CONSISTENCY_TIMEOUT = Duration.ofSeconds(3);

    private static final String IDLE = """
            count(*) FILTER (WHERE backend_type = 'walreceiver') = 0
            AND count(*) FILTER (WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval') = 1 FROM pg_stat_activity""";

    /** Short, because a failover may be waiting for this replica. */
    private static final Duration UPSTREAM_TIMEOUT = Duration.ofSeconds(1);

    /** After this many attempts at one position, the primary's copy of that WAL counts as damaged. */
    private static final int REJECTIONS_MAX = 5;

    private final Server server;
    private final Ticker ticker;

    /** A position of the primary that is not replayed yet. */
    private @Nullable Sample pending;

    private volatile @Nullable Sample replayed;
    private long cleanedEpoch;
    private boolean lacksWal;
    private long rejectedLsn;
    private int rejections;

    private record Sample(long lsn, long nanos) {}

    public Standby(Server server, Ticker ticker) {
        this.server = server;
        this.ticker = ticker;
    }

    /** The parameters that connect a replica to the primary. */
    public static Map<String, String> following(Database database, Replica self) {
        Map<String, String> parameters = Parameters.of(database);
        parameters.put("primary_conninfo", DataDirectory.UPSTREAM + " application_name=" + self.id());
        parameters.put("primary_slot_name", Primary.slot(self.node()));
        if (database.major() >= 17) {
            parameters.put("sync_replication_slots", "on");
        }
        return parameters;
    }

    /** Without a primary. Queries must not delay the replay, for which a failover waits. */
    public static Map<String, String> fenced(Database database) {
        Map<String, String> parameters = Parameters.of(database);
        parameters.putAll(Map.of("max_standby_streaming_delay", "0", "max_standby_archive_delay", "0"));
        return parameters;
    }

    /**
     * Stops the WAL receiver.
     *
     * @param wasPrimary whether it is the last primary
     * @return empty until the position is final; unknown if the data is inconsistent without more WAL
     */
    public Optional<Position> fence(Database database, boolean wasPrimary) {
        if (server.has(Server.Event.REPLAYED_LOCAL_WAL) && !Poll.until(CONSISTENCY_TIMEOUT, this::isConsistent)) {
            return Optional.of(
                    wasPrimary && server.has(Server.Event.CONSISTENT) ? endOfCrashRecovery() : Position.UNKNOWN);
        }
        if (!isConsistent()) {
            return Optional.empty();
        }
        server.apply(fenced(database));
        server.sql().rows("SELECT pg_wal_replay_resume()");
        return server.sql().holds(IDLE) ? Optional.of(position()) : Optional.empty();
    }

    /**
     * A standby accepts no connections while a transaction with many subtransactions is open, and after a crash that stays open. For a
     * primary, PostgreSQL has recorded the end of the WAL in the control file.
     */
    private Position endOfCrashRecovery() {
        Map<String, String> control = server.data().control();
        return new Position(
                Long.parseLong(control.getOrDefault("Min recovery ending loc's timeline", "0")),
                Position.parseLsn(control.getOrDefault("Minimum recovery ending location", "0/0")));
    }

    /** Returns the end of the last complete record. A part of the next one would count only until a restart. */
    private Position position() {
        try (SqlSession replication = server.data().replicationSession(Server.QUERY_TIMEOUT)) {
            return new Position(
                    Long.parseLong(
                            replication.rows("IDENTIFY_SYSTEM").getFirst().get(1)),
                    Position.parseLsn(server.sql().value("SELECT pg_last_wal_replay_lsn()")));
        }
    }

    /** Whether the primary has removed WAL that this server needs, or has only a damaged copy of it. */
    public boolean lacksWal() {
        lacksWal = lacksWal || server.has(Server.Event.LACKS_WAL) || (hasFailedToFollow() && waitsInVain());
        return lacksWal;
    }

    private boolean hasFailedToFollow() {
        return server.takeHint(Server.Event.LACKS_WAL)
                || server.takeHint(Server.Event.STREAM_FAILED)
                || (server.takeHint(Server.Event.INVALID_RECORD)
                        && isConsistent()
                        && server.sql().holds("coalesce(pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn(), false)"));
    }

    private boolean waitsInVain() {
        try (SqlSession primary = server.data().primarySession(UPSTREAM_TIMEOUT)) {
            long flushed = Position.parseLsn(primary.value("SELECT pg_current_wal_flush_lsn()"));
            List<String> segments = primary.values("SELECT name FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'");
            if (!server.sql().holds(IDLE)) {
                return false;
            }
            Position replayed = position();
            rejections = replayed.lsn() == rejectedLsn && replayed.lsn() < flushed ? rejections + 1 : 0;
            rejectedLsn = replayed.lsn();
            return rejections >= REJECTIONS_MAX || hasGap(segments, replayed, flushed);
        } catch (PostgresException _) {
            // The server logs the line again at its next attempt.
            return false;
        }
    }

    /** Whether a segment between two positions is missing. The oldest one does not tell, since a segment stays until it is archived. */
    static boolean hasGap(List<String> segments, Position replayed, long to) {
        long from = replayed.lsn();
        Set<Long> starts = segments.stream()
                .filter(name -> Timelines.of(name) >= replayed.timeline())
                .map(Segments::start)
                .collect(Collectors.toSet());
        return !LongStream.iterate(from - from % Segments.BYTES, start -> start < to, start -> start + Segments.BYTES)
                .allMatch(starts::contains);
    }

    /** PostgreSQL pauses the replay when the primary has raised a parameter above the standby's value. */
    public boolean needsRestart() {
        return isConsistent() && server.sql().holds("pg_is_wal_replay_paused()") && server.needsHigherParameters();
    }

    public boolean isConsistent() {
        return server.has(Server.Event.ACCEPTS_CONNECTIONS);
    }

    /**
     * A server that knows a timeline that it has not reached may have flushed more than its position says, and its promotion would write
     * a wrong history. After a restart the position is exact, and the timeline can be dropped.
     *
     * @return whether it has to restart
     */
    public boolean dropUnreachedTimelines(Position position) {
        boolean unreached = position.isKnown() && server.data().timelines().newest() > position.timeline();
        if (unreached && (!isConsistent() || server.sql().holds("pg_last_wal_receive_lsn() IS NULL"))) {
            server.data().timelines().deleteAfter(position.timeline());
        }
        return unreached;
    }

    public Report follow(Database database, Replica self) {
        long epoch = database.topology().epoch();
        Report waiting = new Report(self, epoch, Report.Role.STARTING, Position.UNKNOWN);
        if (!isConsistent()) {
            return waiting;
        }
        if (cleanedEpoch != epoch) {
            // Those of a former primary would retain WAL forever.
            server.sql()
                    .rows("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active"
                            + (database.major() >= 17 ? " AND NOT synced" : ""));
            cleanedEpoch = epoch;
        }
        server.apply(following(database, self));
        return server
                .sql()
                .rows(
                        "SELECT received_tli, pg_last_wal_replay_lsn(), latest_end_lsn FROM pg_stat_wal_receiver WHERE status = 'streaming' AND latest_end_lsn IS NOT NULL")
                .stream()
                .findFirst()
                .map(row -> {
                    Position position = new Position(Long.parseLong(row.get(0)), Position.parseLsn(row.get(1)));
                    server.data().flushed().raise(position.lsn());
                    measure(position.lsn(), new Sample(Position.parseLsn(row.get(2)), ticker.nanos()));
                    return new Report(
                            self, epoch, Report.Role.STANDBY, position, 0, List.of(), server.logicalSlots(database));
                })
                .orElse(waiting);
    }

    private void measure(long lsn, Sample primary) {
        if (lsn >= primary.lsn) {
            replayed = primary;
            pending = primary;
        } else if (pending == null || lsn >= pending.lsn) {
            replayed = pending;
            pending = primary;
        }
    }

    /** How long ago it learned of the newest position that it has replayed. This compares no clocks. */
    public Optional<Duration> lag() {
        return Optional.ofNullable(replayed).map(sample -> ticker.since(sample.nanos));
    }
}
