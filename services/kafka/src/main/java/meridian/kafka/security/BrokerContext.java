package meridian.kafka.security;

import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.cluster.ResidencyTable;
import meridian.component.PendingRestore;
import org.jspecify.annotations.Nullable;

/** The node state available to the broker's plug-ins. */
public interface BrokerContext {
    /** Kafka creates its plug-ins itself and gives them only strings. There is one broker in a process. */
    AtomicReference<@Nullable BrokerContext> CURRENT = new AtomicReference<>();

    static BrokerContext current() {
        return Objects.requireNonNull(CURRENT.get(), "set before the broker starts");
    }

    /** Returns the users and roles, which the node sends after each change. */
    Access access();

    long unixMillis();

    ResidencyTable residencies();

    /** Returns the caller of a connection without a login or a certificate. */
    Caller anonymous(InetAddress client);

    default Authorizer authorizer(Caller caller) {
        return Authorizer.at(unixMillis(), access(), caller);
    }

    /** See {@link meridian.component.RemoteAccess#login}. */
    CompletableFuture<Optional<Caller>> login(String name, String secret, String host);

    /** Records an entry in the node's audit log, without blocking. */
    void audit(AuditEntry entry);

    Optional<String> diskRefusal();

    /** Returns the topics that are still being restored, so that clients must not use them. */
    PendingRestore.Missing restoring();
}
