package meridian.zookeeper;

import java.util.Map;
import java.util.Set;
import meridian.base.Bytes;
import meridian.server.PipeRpc.Method;
import meridian.server.TlsPaths;
import org.jspecify.annotations.Nullable;

/** The calls from a node to ZooKeeper's process. */
public final class ServerApi {
    public static final Method<Launch, Boolean> START = new Method<>("start", Launch.class, Boolean.class);
    public static final Method<Boolean, Boolean> LISTEN = new Method<>("listen", Boolean.class, Boolean.class);
    public static final Method<Boolean, Report> REPORT = new Method<>("report", Boolean.class, Report.class);
    public static final Method<Membership, Boolean> RECONFIGURE =
            new Method<>("reconfigure", Membership.class, Boolean.class);
    public static final Method<Links, Boolean> SET_LINKS = new Method<>("set-links", Links.class, Boolean.class);
    public static final Method<Execution, ZkApi.Znode> EXECUTE =
            new Method<>("execute", Execution.class, ZkApi.Znode.class);
    public static final Method<Boolean, ZkApi.Session[]> SESSIONS =
            new Method<>("sessions", Boolean.class, ZkApi.Session[].class);

    /** Writes a snapshot with all acknowledged writes to a file, and returns the state that it has. */
    public static final Method<String, Report> SNAPSHOT = new Method<>("snapshot", String.class, Report.class);

    /** The server keeps the last zxid that it has synced in this file, beside its logs. */
    public static final String SYNCED_FILE = "meridian-synced";

    /** A server that cannot start from its files writes the reason to this file, beside its logs. */
    public static final String DAMAGE_FILE = "meridian-damage";

    private ServerApi() {}

    /**
     * @param configuration the folder in which ZooKeeper keeps its membership
     * @param initial for a server that is in no membership of its own
     */
    public record Launch(
            String node,
            int id,
            String secret,
            String data,
            String configuration,
            Membership initial,
            String listen,
            int connectionsMax,
            @Nullable TlsPaths clientTls,
            @Nullable TlsPaths nodeTls) {
        Launch with(@Nullable TlsPaths forClients, @Nullable TlsPaths forNodes) {
            return new Launch(
                    node, id, secret, data, configuration, initial, listen, connectionsMax, forClients, forNodes);
        }
    }

    /**
     * @param role {@code leader}, {@code follower} or {@code observer}; empty unless it serves
     * @param usage the used share of the memory for znodes
     */
    public record Report(
            int id,
            String role,
            Membership membership,
            long zxid,
            int znodes,
            double usage,
            int connections,
            long requests,
            String bindError) {
        static final Report NONE = new Report(0, "", new Membership(0, Map.of(), Set.of()), 0, 0, 0, 0, 0, "");

        boolean isServing() {
            return !role.isEmpty();
        }
    }

    /** Simulated faults, by node. */
    public record Links(Set<String> cut, Map<String, Long> roundTripNanos) {}

    public record Execution(Bytes caller, ZkApi.Operation operation) {}
}
