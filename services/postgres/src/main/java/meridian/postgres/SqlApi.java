package meridian.postgres;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Locale;
import meridian.command.ApiCall;
import meridian.postgres.catalog.Backup;
import org.jspecify.annotations.Nullable;

/** The actions on databases, besides those of {@link DatabaseKind}, and the records of their status. */
public final class SqlApi {

    public static final ApiCall<String, Status> STATUS = ApiCall.named(
            "GET databases/{name}/status",
            "Returns the state of a database's replicas, without querying it.",
            Status.class);

    public static final ApiCall<ApiCall.None, Endpoint> ENDPOINT =
            ApiCall.of("GET postgres/endpoint", "Returns the read-write port of this node.", Endpoint.class);

    public static final ApiCall<Recover, Boolean> RESTORE = new ApiCall<>(
            "POST databases/{name}/restore",
            "Begins to create a copy of a database as it was at a point in time. Returns false if the copy may lack the last commits.",
            Recover.class,
            Boolean.class);

    public static final ApiCall<Switchover, Long> SWITCHOVER = new ApiCall<>(
            "POST databases/{name}/switchover",
            "Begins to make a standby the primary, and returns the timeline that ends.",
            Switchover.class,
            Long.class);

    public static final ApiCall<OnNode, Boolean> RESTART = new ApiCall<>(
            "POST databases/{name}/restart", "Begins to restart one replica.", OnNode.class, Boolean.class);

    public static final ApiCall<Rebuild, Boolean> REBUILD = new ApiCall<>(
            "POST databases/{name}/rebuild",
            "Begins to replace a standby with a new copy of the primary.",
            Rebuild.class,
            Boolean.class);
    public static final ApiCall<OnNode, String[]> LOGS = new ApiCall<>(
            "GET databases/{name}/logs", "Returns the end of a server's log.", OnNode.class, String[].class);

    public static final ApiCall<String, Long> BACKUP = ApiCall.named(
            "POST databases/{name}/backup",
            "Requests a base backup, and returns the number of the request.",
            Long.class);

    public static final ApiCall<ApiCall.None, Deleted[]> DELETED = ApiCall.of(
            "GET deleted-databases", "Lists the deleted and upgraded databases whose files are kept.", Deleted[].class);

    public static final ApiCall<String, Boolean> UNDELETE = ApiCall.named(
            "POST databases/{name}/undelete",
            "Brings back the database of this name that was deleted last, with its backups.",
            Boolean.class);

    public static final ApiCall<String, Boolean> PURGE = ApiCall.named(
            "POST databases/{name}/purge",
            "Erases the deleted databases of this name, and the versions before an upgrade.",
            Boolean.class);

    public static final ApiCall<CheckUpgrade, Rehearsal> CHECK_UPGRADE = new ApiCall<>(
            "POST databases/{name}/check-upgrade",
            "Upgrades a temporary copy of a database. Repeat it with the same id until it has ended.",
            CheckUpgrade.class,
            Rehearsal.class);

    public static final ApiCall<Upgrade, Boolean> UPGRADE = new ApiCall<>(
            "POST databases/{name}/upgrade",
            "Stops a database, and begins to upgrade a copy that takes its place.",
            Upgrade.class,
            Boolean.class);

    public static final ApiCall<String, Boolean> REVERT = ApiCall.named(
            "POST databases/{name}/revert", "Returns to a database as it was before its upgrade.", Boolean.class);

    private SqlApi() {}

    /** A new database. Null stands for the default. */
    public record Create(
            String name, @Nullable String home, @Nullable String survive) {}

    public record Recover(
            String name,

            @JsonPropertyDescription("The copy has the commits before this time, in ISO 8601 (default: all commits).")
            @Nullable
            String time,

            @JsonPropertyDescription("The new database. Its placement is by default that of the source.")
            Create copy) {}

    public record Switchover(
            String name,

            @JsonPropertyDescription("The new primary (default: a standby, in the home region if there is one).")
            @Nullable
            String to,

            @JsonPropertyDescription("Promote it although too many replicas are lost for a failover.")
            boolean acceptDataLoss) {}

    public record OnNode(
            String name,

            @JsonPropertyDescription("The replica (default: the primary).") @Nullable
            String node) {}

    public record Rebuild(
            String name,
            @JsonPropertyDescription("The standby.") String node) {}

    /** The read-write port of the node that responds. */
    public record Endpoint(String host, int port, boolean tls, String error) {}

    /** From best to worst. */
    public enum State {
        READY,
        CREATING,
        /** A replica is being copied, or is catching up. */
        SYNCING,
        /** It commits, but a replica is down. */
        DEGRADED,
        /** It has no primary, or too few standbys to commit. */
        UNAVAILABLE;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param quorum the replicas that a commit waits for, with the primary */
    public record Status(
            String name,
            int major,
            String home,
            String survive,
            State state,
            String reason,
            String primary,
            long timeline,
            int quorum,
            List<Member> members,
            @Nullable Backup lastBackup,
            String backupError) {}

    /** @param lagBytes of WAL that it has not replayed */
    public record Member(
            String node,
            String region,
            String activity,
            boolean votes,
            String position,
            @Nullable Long lagBytes,
            long starts,
            String error) {}

    /**
     * @param contents null in a list, and if the primary does not respond
     * @param activity null in a list, and for users other than the database's admins
     */
    public record Details(
            Status status,
            List<Backup> backups,
            @Nullable Contents contents,
            @Nullable Activity activity) {}

    /**
     * @param pendingRestart the parameters that take effect at the next restart
     * @param otherDatabases those that were created in SQL
     */
    public record Contents(
            long bytes,
            List<String> pendingRestart,
            List<TableRows> tables,
            @Nullable List<String> otherDatabases,
            @Nullable List<Slot> deadSlots) {}

    /** A logical replication slot without a client, and the WAL that it keeps. */
    public record Slot(String name, String database, long bytes, boolean lost) {}

    /** @param upgraded whether it has a successor of a newer version, rather than being deleted */
    public record Deleted(String name, int major, long sinceMillis, long untilMillis, boolean upgraded) {}

    public record Upgrade(
            String name,

            @JsonPropertyDescription("The new major version (default: the newest that all its nodes have).") @Nullable
            Integer to) {}

    public record CheckUpgrade(
            String name,

            @JsonPropertyDescription("The new major version (default: the newest that all its nodes have).") @Nullable
            Integer to,

            @JsonPropertyDescription("A number that differs from that of the last check.")
            long id) {}

    /** @param millis how long it has taken; null while it runs */
    public record Rehearsal(int major, @Nullable Long millis, String error) {}

    /** @param rows an estimate */
    public record TableRows(String name, long rows) {}
}
