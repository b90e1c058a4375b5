package meridian.postgres;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import meridian.command.ApiCall;
import meridian.component.application.Quota;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.Spec;
import org.jspecify.annotations.Nullable;

/** The operations behind {@code meridian sql} and the console's page. */
public final class SqlApi {
    /** The regular expression for the names of databases. */
    public static final String NAME = "(?!postgres$|template[01]$)[a-z][a-z0-9_-]{0,39}";

    public static final ApiCall<Create, Boolean> CREATE = call("create", Create.class, Boolean.class);
    public static final ApiCall<Create, Boolean> CHECK = call("check", Create.class, Boolean.class);
    public static final ApiCall<Boolean, Quota> QUOTA = Quota.call(CREATE.component());
    public static final ApiCall<Recover, Boolean> RESTORE = call("restore", Recover.class, Boolean.class);
    public static final ApiCall<Boolean, Status[]> LIST = call("list", Boolean.class, Status[].class);
    public static final ApiCall<String, Status> STATUS = call("status", String.class, Status.class);
    public static final ApiCall<String, Details> SHOW = call("show", String.class, Details.class);
    public static final ApiCall<Boolean, Endpoint> ENDPOINT = call("endpoint", Boolean.class, Endpoint.class);
    public static final ApiCall<Change, Boolean> SET = call("set", Change.class, Boolean.class);

    /** These return the epoch that they end. */
    public static final ApiCall<OnNode, Long> SWITCHOVER = call("switchover", OnNode.class, Long.class);

    public static final ApiCall<OnNode, Long> FORCE = call("force", OnNode.class, Long.class);
    public static final ApiCall<OnNode, Boolean> RESTART = call("restart", OnNode.class, Boolean.class);
    public static final ApiCall<OnNode, String[]> LOGS = call("logs", OnNode.class, String[].class);

    /** Returns the number of the request. */
    public static final ApiCall<String, Long> BACKUP = call("backup", String.class, Long.class);

    public static final ApiCall<String, Boolean> DELETE = call("delete", String.class, Boolean.class);

    private SqlApi() {}

    private static <Q, R> ApiCall<Q, R> call(String name, Class<Q> request, Class<R> response) {
        return new ApiCall<>("postgres", name, request, response);
    }

    /** Null stands for the default, here and below. */
    public record Create(
            String name,
            @Nullable String home,
            @Nullable String survive,
            @Nullable Integer major) {}

    /** @param time in ISO 8601 */
    public record Recover(String source, @Nullable String time, Create copy) {}

    /** @param parameters an empty value resets one */
    public record Change(
            String name,
            Map<String, String> parameters,
            @Nullable String home,
            @Nullable Long backupIntervalMillis,
            @Nullable Long retentionMillis) {}

    public record OnNode(String name, @Nullable String node) {}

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

    /** @param contents null if the primary does not respond */
    public record Details(
            Status status,
            Spec spec,
            List<Backup> backups,
            @Nullable Contents contents) {}

    /** @param pendingRestart the parameters that take effect at the next restart */
    public record Contents(long bytes, List<String> pendingRestart, List<TableRows> tables) {}

    /** @param rows an estimate */
    public record TableRows(String name, long rows) {}
}
