package meridian.component;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.access.Access;
import meridian.access.AccessCodec;
import meridian.access.Caller;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.SerialTask;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a child process the node's users, logins, audit log, clock and disk alarm. {@link RemoteAccess} is the other end. */
public final class AccessFeed {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFeed.class);

    private final PipeRpc child;
    private final NodeContext node;
    private final String backupKind;
    private final SerialTask updates = SerialTask.of(this::update, Tasks.VIRTUAL);
    private long sentRevision;
    private CompletableFuture<?> lastHeartbeat = CompletableFuture.completedFuture("");

    /** @param backupKind the child is told which items of this kind are being restored */
    public AccessFeed(PipeRpc child, NodeContext node, String backupKind) {
        this.backupKind = backupKind;
        this.child = child;
        this.node = node;
        child.handle(RemoteAccess.LOGIN, this::login);
        child.perform(RemoteAccess.AUDIT, node.audit()::record);
    }

    /** Before the child serves clients. */
    public void start() throws InterruptedException, ExecutionException {
        heartbeat().get();
        send();
    }

    /** Sends a heartbeat without waiting. Returns whether the last one has been answered. */
    public boolean poll() {
        if (!lastHeartbeat.isDone()) {
            return false;
        }
        lastHeartbeat = heartbeat();
        return true;
    }

    private CompletableFuture<?> heartbeat() {
        return child.call(
                RemoteAccess.HEARTBEAT,
                new RemoteAccess.Heartbeat(
                        node.environment().clock().unixMillis(),
                        node.diskAlarm().refusal().orElse(""),
                        node.restore().missing(backupKind)));
    }

    /** Does not block. */
    public void changed() {
        updates.signal();
    }

    private void update() {
        try {
            send();
        } catch (InterruptedException | ExecutionException e) {
            LOG.debug("Failed to send users and roles to a child process", e);
        }
    }

    /** Returns when the child has the users and roles that this node has applied. */
    public synchronized void send() throws InterruptedException, ExecutionException {
        Access access = node.access().state();
        if (access.revision() != sentRevision) {
            ByteWriter out = new ByteWriter(1 << 10);
            AccessCodec.writeAll(out, access.withoutSecrets());
            child.call(RemoteAccess.SET_ACCESS, Bytes.wrap(out.toArray())).get();
            sentRevision = access.revision();
        }
    }

    private Bytes login(RemoteAccess.Login login) throws InterruptedException, ExecutionException {
        // No token of the cluster contains a dot, and every JWT does.
        String secret = login.name().isEmpty() && login.secret().contains(".")
                ? exchange(login).orElse("")
                : login.secret();
        Optional<Caller> caller =
                node.access().login(login.name(), secret, login.host()).get();
        // The child must know the user before the user's first request.
        send();
        return caller.map(AccessFeed::encode).orElse(Bytes.EMPTY);
    }

    /** Returns a token of the cluster for an identity token, unless that is refused. It throws if that cannot be checked now. */
    private Optional<String> exchange(RemoteAccess.Login login) {
        try {
            return node.services()
                    .find(SingleSignOn.class)
                    .map(service ->
                            service.exchange(login.secret(), login.host()).secret());
        } catch (Refusal refusal) {
            if (refusal.code() == Refusal.Code.UNAVAILABLE) {
                throw refusal;
            }
            return Optional.empty();
        }
    }

    /** For {@link RemoteAccess#decode}. */
    public static Bytes encode(Caller caller) {
        ByteWriter out = new ByteWriter(1 << 6);
        AccessCodec.writeCaller(out, caller);
        return Bytes.wrap(out.toArray());
    }
}
