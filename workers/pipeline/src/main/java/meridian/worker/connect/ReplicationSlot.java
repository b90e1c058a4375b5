package meridian.worker.connect;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import meridian.pipeline.Connection;
import meridian.pipeline.Database;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;

/** The replication slot and the publication of a source in PostgreSQL. */
public final class ReplicationSlot {
    private static final String SLOT = " FROM pg_replication_slots WHERE slot_name = ?";

    private ReplicationSlot() {}

    static String name(String pipelineId, String stagingTopic) {
        return prefix(pipelineId) + Names.digest(stagingTopic);
    }

    private static String prefix(String pipelineId) {
        return "meridian_" + pipelineId + "_";
    }

    /** Before a snapshot. Only a new slot begins exactly where the snapshot ends. */
    static void reset(Database database, String slot, Input.Capture input) throws SQLException {
        requireFullRows(database, input);
        drop(database, slot);
        if (input.publication().isEmpty()) {
            database.execute("CREATE PUBLICATION " + slot + " FOR TABLE " + database.table(input.table())
                    + " WITH (publish_via_partition_root = true"
                    + (input.take() == Input.Take.INSERTS ? ", publish = 'insert')" : ")"));
        }
    }

    static void resume(Database database, String slot) throws SQLException {
        if (database.execute("SELECT 1" + SLOT + " AND wal_status <> 'lost'", slot)
                .isEmpty()) {
            throw PipelineException.positionLost(
                    "The replication slot " + slot
                            + " was dropped, has lost its log, or was lost in a failover, which slots survive only from PostgreSQL 17 on");
        }
        release(database, slot);
    }

    /** Whether the user has the role that {@link #hasReceived} needs. */
    static boolean maySeeSender(Database database) throws SQLException {
        return !database.execute("SELECT 1 WHERE pg_has_role('pg_read_all_stats', 'USAGE')")
                .isEmpty();
    }

    /** Its arrival shows that the slot is not stalled. A standby cannot write one. */
    static void emitMessage(Database database, String prefix) throws SQLException {
        database.execute("SELECT pg_logical_emit_message(true, ?::text, '') WHERE NOT pg_is_in_recovery()", prefix);
    }

    static String endOfLog(Database database) throws SQLException {
        return database.execute(
                        "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END")
                .getFirst();
    }

    /** Whether the slot's consumer has reported that it has received the log up to this position. */
    static boolean hasReceived(Database database, String slot, String position) throws SQLException {
        return !database.execute(
                        "SELECT 1 FROM pg_stat_replication WHERE write_lsn >= ?::pg_lsn AND pid = (SELECT active_pid"
                                + SLOT + ")",
                        position,
                        slot)
                .isEmpty();
    }

    /** PostgreSQL reports neither of these changes to its subscribers. */
    static void verify(Database database, String slot, Input.Capture input) throws SQLException {
        String publication = input.publication().orElse(slot);
        if (database.execute(
                        "SELECT 1 FROM pg_publication_tables WHERE pubname = ? AND schemaname || '.' || tablename = ?",
                        publication,
                        Database.qualified(database.connection(), input.table()))
                .isEmpty()) {
            throw PipelineException.positionLost(
                    "Table " + input.table() + " is not in the publication " + publication);
        }
        requireFullRows(database, input);
    }

    /** Otherwise an update lacks the large values that it has not changed. */
    private static void requireFullRows(Database database, Input.Capture input) throws SQLException {
        if (input.take() == Input.Take.CHANGES
                && !database.execute(
                                "SELECT relreplident FROM pg_class WHERE oid = ?::regclass",
                                database.table(input.table()))
                        .contains("f")) {
            throw new PipelineException(
                    "Capturing changes requires: ALTER TABLE " + input.table() + " REPLICA IDENTITY FULL");
        }
    }

    /** A frozen worker may still hold it. */
    private static void release(Database database, String slot) throws SQLException {
        database.execute("SELECT pg_terminate_backend(active_pid, 5000)" + SLOT, slot);
    }

    private static void drop(Database database, String slot) throws SQLException {
        release(database, slot);
        database.execute("SELECT pg_drop_replication_slot(slot_name)" + SLOT, slot);
        database.execute("DROP PUBLICATION IF EXISTS " + database.quote(slot));
    }

    public static void dropAllExcept(Connection connection, String pipelineId, Set<String> used, NodeClient node) {
        try (Database database = Database.open(connection)) {
            List<String> all = database.execute(
                    "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() UNION SELECT pubname FROM pg_publication");
            // So none of them belongs to a newer attempt.
            node.checkFence();
            for (String slot : all) {
                if (slot.startsWith(prefix(pipelineId)) && !used.contains(slot)) {
                    drop(database, slot);
                }
            }
        } catch (SQLException e) {
            throw new PipelineException(
                    "Failed to drop the replication slots " + prefix(pipelineId) + "* in " + connection, e);
        }
    }
}
