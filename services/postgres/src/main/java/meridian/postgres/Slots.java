package meridian.postgres;

import java.util.List;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.component.Problem;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;

/** Finds the logical replication slots whose clients are gone. Such a slot keeps WAL on the primary's disk, and prevents a switchover. */
final class Slots {
    /** A slot without a client counts as dead when it keeps this much WAL. */
    private static final String DEAD = """
            SELECT slot_name, database, coalesce(pg_current_wal_lsn() - restart_lsn, 0)::bigint, wal_status = 'lost' FROM pg_replication_slots
            WHERE slot_type = 'logical' AND NOT active AND (wal_status = 'lost' OR pg_current_wal_lsn() - restart_lsn > pg_size_bytes('256MB'))""";

    private Slots() {}

    /** Returns none if the server does not respond, which is reported elsewhere. */
    static List<SqlApi.Slot> dead(DataDirectory data) {
        try (SqlSession sql = data.session("postgres", Server.QUERY_TIMEOUT)) {
            return sql.rows(DEAD).stream()
                    .map(row -> new SqlApi.Slot(
                            row.get(0),
                            row.get(1),
                            Long.parseLong(row.get(2)),
                            row.get(3).equals("t")))
                    .toList();
        } catch (PostgresException _) {
            return List.of();
        }
    }

    /** @param isPublic whether the status, which needs no login, may have names */
    static Problem problem(SqlApi.Slot slot, NodeId node, boolean isPublic) {
        String subject = isPublic
                ? "The logical replication slot " + slot.name() + " of database " + slot.database()
                : "A logical replication slot on " + node;
        return Problem.warning(
                        subject
                                + (slot.lost()
                                        ? " has no client, and has lost its WAL"
                                        : " has no client, and keeps " + Formats.bytes(slot.bytes()) + " of WAL"),
                        "Start its subscriber, or drop it with pg_drop_replication_slot. "
                                + (slot.lost()
                                        ? "Its subscriber has to copy the tables again."
                                        : "It fills the disk up to max_slot_wal_keep_size."))
                .with("meridian sql show " + (isPublic ? slot.database() : "NAME"), "Names the database's dead slots.");
    }
}
