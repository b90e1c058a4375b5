package meridian.zookeeper.process;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.component.RemoteAccess;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.zookeeper.Membership;
import meridian.zookeeper.ServerApi;
import meridian.zookeeper.ZkApi;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Executes the node's operations with ZooKeeper's client, each in a session of its caller. */
@SuppressWarnings("try") // The close method of ZooKeeper's client may be interrupted.
record LocalClient(Clients clients) {
    private static final int SESSION_MILLIS = 10_000;
    private static final int WATCH_SECONDS = 15;
    private static final int CHILDREN_MAX = 5000;
    private static final int DELETES_PER_BATCH = 200;

    private interface Work<T> {
        T run(ZooKeeperAdmin client) throws KeeperException, InterruptedException;
    }

    private <T> T as(Caller caller, Work<T> work) throws InterruptedException {
        String ticket = Signer.nonce();
        clients.tickets.put(ticket, caller);
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        config.setProperty(ZKClientConfig.JUTE_MAXBUFFER, Integer.toString(16 << 20));
        try (ZooKeeperAdmin client =
                new ZooKeeperAdmin(clients.internalAddress().toString(), SESSION_MILLIS, _ -> {}, config)) {
            client.addAuthInfo("digest", Bytes.utf8(ticket).array());
            return work.run(client);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (KeeperException e) {
            throw refusal(e);
        } finally {
            clients.tickets.remove(ticket);
        }
    }

    private static Refusal refusal(KeeperException error) {
        String path = error.getPath();
        return switch (error.code()) {
            case NONODE -> new Refusal(NOT_FOUND, "Znode " + path + " does not exist.", error);
            case NOTEMPTY -> new Refusal(REFUSED, "Znode " + path + " has children: add --recursive.", error);
            case NOAUTH ->
                new Refusal(
                        PERMISSION_DENIED,
                        "Permission denied for " + path + ", by the user's roles or by an ACL.",
                        error);
            case QUOTAEXCEEDED -> new Refusal(REFUSED, "ZooKeeper's memory or a node's disk is full.", error);
            case CONNECTIONLOSS, SESSIONEXPIRED -> new Refusal(UNKNOWN_OUTCOME, Tasks.messageOf(error), error);
            default -> new Refusal(REFUSED, Tasks.messageOf(error), error);
        };
    }

    /** Creating the session is a write, so this server has then applied all earlier ones. */
    void catchUp() throws InterruptedException {
        as(Caller.NODE, client -> client.exists("/", false));
    }

    void reconfigure(Membership next) throws InterruptedException {
        as(Caller.NODE, client -> client.reconfigure(null, null, next.lines(), next.version(), null));
    }

    ZkApi.Znode execute(ServerApi.Execution execution) throws InterruptedException {
        ZkApi.Operation operation = execution.operation();
        String path = Refusal.unlessValid("path", () -> {
            PathUtils.validatePath(operation.path());
            return operation.path();
        });
        return as(RemoteAccess.decode(execution.caller()), client -> {
            switch (operation.verb()) {
                case GET -> {
                    return read(client, path, null);
                }
                case WATCH -> {
                    return watch(client, path, operation.seen());
                }
                case SET ->
                    set(
                            client,
                            path,
                            Bytes.utf8(Objects.requireNonNullElse(operation.data(), ""))
                                    .array());
                case DELETE -> client.delete(path, -1);
                case DELETE_TREE ->
                    Refusal.unless(
                            !path.equals("/") && ZKUtil.deleteRecursive(client, path, DELETES_PER_BATCH),
                            REFUSED,
                            "Not all znodes could be deleted.");
            }
            return ZkApi.Znode.ABSENT;
        });
    }

    /** It sees all earlier writes, since the session's creation was one. */
    private static ZkApi.Znode read(ZooKeeper client, String path, @Nullable Watcher watcher)
            throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        byte[] data = Objects.requireNonNullElse(client.getData(path, watcher, stat), new byte[0]);
        List<String> children = client.getChildren(path, watcher);
        return new ZkApi.Znode(
                Math.max(stat.getMzxid(), stat.getPzxid()),
                Bytes.wrap(data).toUtf8(),
                stat.getVersion(),
                stat.getMtime(),
                stat.getEphemeralOwner() == 0 ? "" : "0x" + Long.toHexString(stat.getEphemeralOwner()),
                children.size(),
                children.stream().sorted().limit(CHILDREN_MAX).toList());
    }

    private static ZkApi.Znode watch(ZooKeeper client, String path, long seen)
            throws KeeperException, InterruptedException {
        Semaphore events = new Semaphore(0);
        Watcher watcher = _ -> events.release();
        ZkApi.Znode znode;
        do {
            try {
                znode = client.exists(path, watcher) == null ? ZkApi.Znode.ABSENT : read(client, path, watcher);
            } catch (KeeperException.NoNodeException _) {
                znode = ZkApi.Znode.ABSENT;
            }
        } while (znode.changed() == seen && events.tryAcquire(WATCH_SECONDS, TimeUnit.SECONDS));
        return znode;
    }

    private static void set(ZooKeeper client, String path, byte[] data) throws KeeperException, InterruptedException {
        if (!create(client, path, data)) {
            client.setData(path, data, -1);
        }
    }

    /** Returns false if it exists. */
    private static boolean create(ZooKeeper client, String path, byte[] data)
            throws KeeperException, InterruptedException {
        try {
            client.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            return true;
        } catch (KeeperException.NodeExistsException _) {
            return false;
        } catch (KeeperException.NoNodeException _) {
            create(client, path.substring(0, path.lastIndexOf('/')), new byte[0]);
            return create(client, path, data);
        }
    }
}
