package meridian.zookeeper.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;
import meridian.access.AuditEntry;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.component.Grant;
import meridian.server.Listener;
import meridian.zookeeper.ZkApi;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/** A connection's user, and what its roles allow. ZooKeeper checks its own ACLs afterwards. */
final class Gate {
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

    private final Clients clients;
    private final Listener.Client client;
    private final InetAddress address;
    private final Object attempt = new Object();
    private final long connectedNanos = Machine.ticker().nanos();
    private volatile Caller caller;
    private volatile boolean admitted;

    Gate(Clients clients, Listener.Client client, Caller caller) {
        this.clients = clients;
        this.client = client;
        this.address = ((InetSocketAddress) client.channel().remoteAddress()).getAddress();
        this.caller = caller;
    }

    private Authorizer authorizer() {
        return Authorizer.at(clients.access.unixMillis(), clients.access.state(), caller);
    }

    String user() {
        return Caller.nameOf(caller);
    }

    boolean isInternal() {
        return ((InetSocketAddress) client.channel().localAddress()).getPort()
                == clients.internalAddress().port();
    }

    /** A user without any permission on znodes counts as unauthenticated. */
    boolean isTrusted() {
        return authorizer().hasAny(ZkApi.KIND);
    }

    boolean isUnlimited() {
        return authorizer().isUnlimited();
    }

    boolean isRevoked() {
        return admitted && !isTrusted();
    }

    boolean isOverdue() {
        return !admitted && Machine.ticker().since(connectedNanos).compareTo(LOGIN_TIMEOUT) > 0;
    }

    boolean admitsSession() {
        return become(caller)
                || (isInternal() ? !clients.tickets.isEmpty() : clients.admitsUnauthenticated(attempt, address));
    }

    private boolean become(Caller user) {
        caller = user;
        admitted = isTrusted();
        if (admitted) {
            client.slot().requested();
            clients.authenticated(attempt);
        }
        return admitted;
    }

    /** @param credentials {@code user:secret}, or a ticket */
    CompletableFuture<Boolean> logIn(String credentials) {
        String[] parts = (credentials.contains(":") ? credentials : ":" + credentials).split(":", 2);
        CompletableFuture<Optional<Caller>> login = isInternal()
                ? CompletableFuture.completedFuture(Optional.ofNullable(clients.tickets.remove(credentials)))
                : clients.access
                        .login(parts[0], parts[1], address.getHostAddress())
                        .thenApply(user -> user.filter(found -> !found.equals(Caller.ANONYMOUS)));
        return login.thenApply(user -> {
            if (user.filter(this::become).isEmpty()) {
                audit(parts[0], "login", "", user.isEmpty() ? "authentication failed" : "no permission on znodes");
            }
            return admitted;
        });
    }

    Code check(int type, byte[] body, WriteLimits limits) throws IOException {
        limits.beginRequest();
        return switch (type) {
            case OpCode.ping, OpCode.closeSession -> Code.OK;
            // Events are checked when they are delivered.
            case OpCode.setWatches,
                    OpCode.setWatches2,
                    OpCode.checkWatches,
                    OpCode.removeWatches,
                    OpCode.getEphemerals,
                    OpCode.whoAmI,
                    OpCode.sync -> decide(isTrusted(), "read", "");
            case OpCode.reconfig -> decide(caller.equals(Caller.NODE), "reconfig", ZooDefs.CONFIG_NODE);
            case OpCode.multi, OpCode.multiRead ->
                checkAll(RequestReader.parse(body, new MultiOperationRecord()), limits);
            case OpCode.create, OpCode.create2, OpCode.createContainer, OpCode.createTTL ->
                checkWrite(RequestReader.parse(body, new CreateRequest()), limits);
            case OpCode.setData -> checkWrite(RequestReader.parse(body, new SetDataRequest()), limits);
            case OpCode.setACL -> checkWrite(RequestReader.parse(body, new SetACLRequest()), limits);
            // All others begin with their path.
            default ->
                checkPath(type, RequestReader.parse(body, new SyncRequest()).getPath());
        };
    }

    private Code checkAll(MultiOperationRecord operations, WriteLimits limits) {
        return StreamSupport.stream(operations.spliterator(), false)
                .map(each -> each instanceof Op.Create || each instanceof Op.SetData
                        ? checkWrite(each.toRequestRecord(), limits)
                        : checkPath(each.getType(), each.getPath()))
                .filter(code -> code != Code.OK)
                .findFirst()
                .orElseGet(() -> decide(isTrusted(), "write", ""));
    }

    private Code checkPath(int type, String path) {
        if (path.isEmpty()) {
            return Code.BADARGUMENTS;
        }
        return switch (type) {
            case OpCode.exists -> decide(mayRead(path) || leadsToGrant(path), "read", path);
            case OpCode.getData,
                    OpCode.getACL,
                    OpCode.getChildren,
                    OpCode.getChildren2,
                    OpCode.getAllChildrenNumber,
                    OpCode.addWatch,
                    OpCode.check -> decide(mayRead(path), "read", path);
            case OpCode.delete -> decide(may(Permission.Action.WRITE, path), "write", path);
            default -> Code.UNIMPLEMENTED;
        };
    }

    private Code checkWrite(Record request, WriteLimits limits) {
        return switch (request) {
            case CreateRequest create -> checkWrite(create.getPath(), create.getFlags(), create.getAcl(), limits);
            case CreateTTLRequest create -> checkWrite(create.getPath(), create.getFlags(), create.getAcl(), limits);
            case SetACLRequest set -> checkWrite(set.getPath(), 0, set.getAcl(), limits);
            case SetDataRequest set -> checkWrite(set.getPath(), 0, null, limits);
            default -> Code.UNIMPLEMENTED;
        };
    }

    private Code checkWrite(String path, int flags, @Nullable List<ACL> acl, WriteLimits limits) {
        CreateMode mode = CreateMode.fromFlag(flags, CreateMode.PERSISTENT);
        boolean allowed =
                mode.isSequential() ? mayBelow(Permission.Action.WRITE, path) : may(Permission.Action.WRITE, path);
        return allowed ? limits.check(path, mode, acl) : decide(false, "write", path);
    }

    /** Curator watches the ensemble's configuration. */
    boolean mayRead(String path) {
        return may(Permission.Action.READ, path) || (path.equals(ZooDefs.CONFIG_NODE) && isTrusted());
    }

    /** A grant on the prefix {@code /shop/} includes {@code /shop}. */
    private boolean may(Permission.Action action, String path) {
        return authorizer().use(ZkApi.KIND, action, Bytes.utf8(path)).isEmpty() || mayBelow(action, path + "/");
    }

    private boolean mayBelow(Permission.Action action, String prefix) {
        return authorizer()
                .use(ZkApi.KIND, action, KeyRange.prefix(Bytes.utf8(prefix)))
                .isEmpty();
    }

    /** Clients check that the parents of their znodes exist. */
    private boolean leadsToGrant(String path) {
        Bytes prefix = Bytes.utf8(path.equals("/") ? path : path + "/");
        return isTrusted()
                && Grant.all(clients.access.state()).stream()
                        .filter(grant -> grant.user().equals(user()))
                        .flatMap(grant -> grant.permission().stream())
                        .anyMatch(each ->
                                each.kind().equals(ZkApi.KIND) && each.name().startsWith(prefix));
    }

    private Code decide(boolean allowed, String action, String path) {
        if (!allowed) {
            audit(user(), action, path, "permission denied");
        }
        return allowed ? Code.OK : Code.NOAUTH;
    }

    private void audit(String user, String action, String path, String reason) {
        clients.access.audit(new AuditEntry(
                user, address.getHostAddress(), "Zookeeper/" + action, path, AuditEntry.Outcome.REFUSED, reason));
    }
}
