package meridian.zookeeper;

import java.util.List;
import meridian.command.ApiCall;
import org.jspecify.annotations.Nullable;

/** The operations behind {@code meridian zk} and the console's page. */
public final class ZkApi {
    /** The resource kind. */
    public static final String KIND = "znode";

    public static final ApiCall<Operation, Znode> EXECUTE = new ApiCall<>(
            "POST zookeeper/execute", "Reads, watches, sets or deletes a znode.", Operation.class, Znode.class);

    public static final ApiCall<ApiCall.None, ServerStatus[]> SERVERS =
            ApiCall.of("GET zookeeper/servers", "Lists the servers of the ensemble.", ServerStatus[].class);
    public static final ApiCall<ApiCall.None, Session[]> SESSIONS =
            ApiCall.of("GET zookeeper/sessions", "Lists your sessions; for root, all.", Session[].class);

    public static final ApiCall<String, Boolean> RECOVER = ApiCall.named(
            "POST zookeeper/servers/{name}/recover",
            "Starts a new ensemble from this node's data. Writes that it lacks are lost.",
            Boolean.class);

    private ZkApi() {}

    public enum Verb {
        GET,
        /** Waits some seconds for the znode to differ from {@link Operation#seen}. */
        WATCH,
        SET,
        DELETE,
        DELETE_TREE
    }

    /** @param seen an earlier {@link Znode#changed} */
    public record Operation(
            Verb verb, String path, @Nullable String data, long seen) {}

    /**
     * @param changed the zxid of the last change of its data or its children; negative if it does not exist
     * @param children the first ones by name
     * @param owner the session of an ephemeral znode
     */
    public record Znode(
            long changed,
            String data,
            int version,
            long modifiedMillis,
            String owner,
            int childCount,
            List<String> children) {
        public static final Znode ABSENT = new Znode(-1, "", 0, 0, "", 0, List.of());
    }

    public record ServerStatus(
            String node, String region, int id, boolean voter, String role, String zxid, int znodes, int connections) {}

    public record Session(
            String id, String node, String user, String client, int timeoutMillis, int ephemerals, long requests) {}
}
