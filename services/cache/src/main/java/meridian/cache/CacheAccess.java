package meridian.cache;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cache.command.RequiredPermission;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Client;
import meridian.cache.engine.ClientOrigin;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.component.AccessControl;
import meridian.component.Callers;
import org.jspecify.annotations.Nullable;

/** Applies the cluster's users and roles to Redis commands. */
final class CacheAccess implements AccessRules {
    private static final Duration CATCH_UP_RETRY = Duration.ofMillis(200);

    /** All caches share the scripts and the functions, so the owner of one may not flush or replace them. */
    private static final Set<String> SHARED_COMMANDS = Set.of("function", "script");

    private final AccessControl access;
    private final AuditTrail audit;
    private final EventLoop loop;
    private volatile boolean ready;
    private volatile Optional<Function<byte[], Optional<String>>> keyRefusal = Optional.empty();
    private volatile @Nullable Bytes guestPrefix;
    private volatile @Nullable String owner;
    private volatile Predicate<String> admitsLogin = _ -> true;
    private AccessControl.Version checked;

    CacheAccess(AccessControl access, AuditTrail audit, EventLoop loop) {
        this.access = access;
        this.audit = audit;
        this.loop = loop;
        this.checked = access.version();
    }

    /** A node that has just started may lack recent changes of users and roles. It is no primary until it has them. */
    void catchUp() {
        access.catchUp().thenAccept(done -> {
            ready = done;
            if (!done && !loop.isShuttingDown()) {
                loop.schedule(this::catchUp, CATCH_UP_RETRY.toMillis(), TimeUnit.MILLISECONDS);
            }
        });
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    /** From now on it refuses the keys for which the function returns an error, whatever the client's permissions. */
    void refuseKeys(Function<byte[], Optional<String>> refusal) {
        keyRefusal = Optional.of(refusal);
    }

    /** From now on only the {@link #setOwner owner} may use keys without this prefix. */
    void limitGuestsTo(Bytes prefix) {
        guestPrefix = prefix;
    }

    /** Gives a user all keys and channels, whatever its roles grant. Null makes the cache no longer private. */
    void setOwner(@Nullable String user) {
        owner = user;
    }

    /** From now on only the users that pass this test can log in, since the others belong to another cache. */
    void admitLogins(Predicate<String> test) {
        admitsLogin = test;
    }

    /** In a private cache, root counts as its owner too. */
    private boolean isOwner(Caller caller, Authorizer authorizer) {
        String name = owner;
        return name != null
                && (authorizer.isUnlimited()
                        || (name.equals(Caller.nameOf(caller))
                                && authorizer.login().isEmpty()));
    }

    /** Returns whether a guest names a key that only the owner may use. */
    private boolean exceedsGuestPrefix(Client client, Command command, byte[][] args) {
        Bytes prefix = guestPrefix;
        if (prefix == null || client.caller() instanceof Caller.Node || isOwner(client.caller(), authorizer(client))) {
            return false;
        }
        return Arrays.stream(command.keys().find(args))
                .anyMatch(key -> !Bytes.wrap(args[key]).startsWith(prefix));
    }

    @Override
    public boolean mayReadAll(Caller caller, Bytes prefix) {
        return access.authorizer(caller)
                .use("cache", Permission.Action.READ, KeyRange.prefix(prefix))
                .isEmpty();
    }

    private Authorizer authorizer(Caller caller, boolean local) {
        return access.authorizer(
                !ready || (!local && caller instanceof Caller.Anonymous) ? Caller.UNAUTHENTICATED : caller);
    }

    private Authorizer authorizer(Client client) {
        return authorizer(client.caller(), client.outlet().origin().isLocal());
    }

    @Override
    public boolean isUnauthenticated(Caller caller, boolean local) {
        return authorizer(caller, local).login().isPresent();
    }

    @Override
    public Optional<String> refusal(Client client, Command command, byte[][] args) {
        Optional<String> denial = denial(client.caller(), client.outlet().origin(), command, args);
        if (denial.isPresent() || keyRefusal.isEmpty() || client.caller() instanceof Caller.Node) {
            return denial;
        }
        if (exceedsGuestPrefix(client, command, args)) {
            return Optional.of("ERR keys with a residency cannot be used together with others");
        }
        return Arrays.stream(command.keys().find(args))
                .mapToObj(key -> keyRefusal.orElseThrow().apply(args[key]))
                .flatMap(Optional::stream)
                .findFirst();
    }

    @Override
    public Optional<String> denial(Caller caller, ClientOrigin origin, Command command, byte[][] args) {
        Authorizer authorizer = authorizer(caller, origin.isLocal());
        if (command.is(Flag.NO_AUTH) || authorizer.isUnlimited()) {
            return Optional.empty();
        }
        if (authorizer.login().isPresent()) {
            return Optional.of("NOAUTH Authentication required.");
        }
        boolean isOwner = isOwner(caller, authorizer);
        if (isOwner && !SHARED_COMMANDS.contains(command.name())) {
            return Optional.empty();
        }
        Optional<RequiredPermission> missing = missing(authorizer, command, args);
        if (missing.isPresent()) {
            return Optional.of(deny(caller, origin, command, missing.get().label()));
        }
        return isOwner
                        || RequiredPermission.isForEveryUser(command)
                        || RequiredPermission.KINDS.stream().anyMatch(authorizer::hasAny)
                ? Optional.empty()
                : Optional.of(deny(caller, origin, command, ""));
    }

    @Override
    public boolean allows(Client client, Command command, byte[][] args) {
        Authorizer authorizer = authorizer(client);
        if (authorizer.isUnlimited() || isOwner(client.caller(), authorizer)) {
            return true;
        }
        return missing(authorizer, command, args).isEmpty() && !exceedsGuestPrefix(client, command, args);
    }

    private static Optional<RequiredPermission> missing(Authorizer authorizer, Command command, byte[][] args) {
        return RequiredPermission.of(command, args).stream()
                .filter(each ->
                        authorizer.use(each.kind(), each.action(), each.names()).isPresent())
                .findFirst();
    }

    private String deny(Caller caller, ClientOrigin origin, Command command, String name) {
        audit.record(new AuditEntry(
                Caller.nameOf(caller),
                origin.address(),
                "Cache/" + command.name(),
                name,
                AuditEntry.Outcome.REFUSED,
                "permission denied"));
        return "NOPERM User " + Caller.nameOf(caller) + " has no permissions to run the '" + command.name()
                + "' command" + (name.isEmpty() ? "" : " on '" + name + "'");
    }

    @Override
    public void login(Client client, String user, String secret, Consumer<Caller> accepted, Consumer<String> failed) {
        Consumer<Caller> admit = caller -> {
            // While access control is off, a login proves nothing, but its name still selects the cache.
            if (admitsLogin.test(caller instanceof Caller.Anonymous ? user : Caller.nameOf(caller))) {
                accepted.accept(caller);
            } else {
                failed.accept("ERR this user has another cache: log in with the first command of a new connection");
            }
        };
        // An instance must be able to connect without a majority, as it could without a login.
        if (secret.equals(RedisProtocol.NO_PASSWORD) && !access.state().enabled()) {
            client.outlet().later(0, () -> admit.accept(Caller.ANONYMOUS));
            return;
        }
        String address = client.outlet().origin().address();
        access.login(user, secret, address.substring(0, Math.max(0, address.lastIndexOf(':'))))
                .<Runnable>thenApply(caller -> () -> caller.ifPresentOrElse(admit, () -> failed.accept(WRONG_PASSWORD)))
                .exceptionally(_ -> () -> failed.accept("TRYAGAIN " + Callers.NOT_CHECKED))
                .thenAccept(reply -> client.outlet().later(0, reply));
    }

    @Override
    public boolean pollChange() {
        AccessControl.Version before = checked;
        checked = access.version();
        return !checked.equals(before);
    }
}
