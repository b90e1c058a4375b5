package meridian.zookeeper.process;

import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.ServerCnxn;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection's transactions small. ZooKeeper logs a transaction of any size, and then no server can read it. One can be far larger
 * than its request: an ACL of the scheme {@code auth} expands, and the end of a session lists all its ephemeral znodes.
 */
final class WriteLimits {
    static final int TRANSACTION_BYTES_MAX = 24 << 20;
    static final int ACL_BYTES_MAX = 8 << 10;

    private static final int ENTRY_BYTES = 100;
    private static final int REQUEST_ACL_BYTES_MAX = 4 << 20;
    private static final int EPHEMERAL_BYTES_MAX = 8 << 20;
    private static final int RECOUNT_BYTES = 256 << 10;

    private final Clients clients;
    private final ServerCnxn connection;
    private long requestAclBytes;
    private long uncountedBytes = RECOUNT_BYTES;

    WriteLimits(Clients clients, ServerCnxn connection) {
        this.clients = clients;
        this.connection = connection;
    }

    void beginRequest() {
        requestAclBytes = 0;
    }

    Code check(String path, CreateMode mode, @Nullable List<ACL> acl) {
        long aclBytes = acl == null
                ? 0
                : acl.stream()
                        .flatMap(entry -> "auth".equals(entry.getId().getScheme())
                                ? connection.getAuthInfo().stream()
                                : Stream.of(entry.getId()))
                        .mapToLong(id -> ENTRY_BYTES + bytes(String.valueOf(id.getId())))
                        .sum();
        requestAclBytes += aclBytes;
        if (aclBytes > ACL_BYTES_MAX || requestAclBytes > REQUEST_ACL_BYTES_MAX) {
            return Code.INVALIDACL;
        }
        return clients.usage() >= 1
                        || clients.access.diskRefusal().isPresent()
                        || (mode.isEphemeral() && !admitsEphemeral(path))
                ? Code.QUOTAEXCEEDED
                : Code.OK;
    }

    private boolean admitsEphemeral(String path) {
        uncountedBytes += bytes(path);
        if (uncountedBytes >= RECOUNT_BYTES
                && clients.ephemerals(connection).stream()
                                .mapToLong(WriteLimits::bytes)
                                .sum()
                        <= EPHEMERAL_BYTES_MAX) {
            uncountedBytes = 0;
        }
        return uncountedBytes < RECOUNT_BYTES;
    }

    private static long bytes(String text) {
        return Integer.BYTES + (long) Bytes.utf8(text).length();
    }
}
