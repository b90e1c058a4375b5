package meridian.cache;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Client;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.component.Callers;
import meridian.component.Grant;
import meridian.store.GroupControl;
import meridian.store.Reply;

/**
 * Decides by the users and roles that this node has applied, so that the cache's thread never waits for the store.
 */
final class CacheAccess implements AccessRules {
    /** Of what the names are keys. */
    static final String KIND = "cache";

    private static final Duration CATCH_UP_RETRY = Duration.ofMillis(200);

    private static final KeyRange EVERYTHING = KeyRange.from(Bytes.wrap(new byte[1]));

    private final GroupControl store;
    private final AuditTrail audit;
    private final EventLoop loop;
    private volatile boolean ready;
    private Rights rights = new Rights(true, -1, Map.of());

    /** @param users by their names what they may do; nothing for everything */
    private record Rights(boolean enabled, long revision, Map<String, List<Optional<Permission>>> users) {}

    CacheAccess(GroupControl store, AuditTrail audit, EventLoop loop) {
        this.store = store;
        this.audit = audit;
        this.loop = loop;
    }

    /** A node that has just started may lack recent changes of users and roles. It denies everything until it has them. */
    void catchUp() {
        store.catchUp().whenComplete((reply, _) -> {
            ready = reply instanceof Reply.Done<Boolean>;
            if (!ready && !loop.isShuttingDown()) {
                loop.schedule(this::catchUp, CATCH_UP_RETRY.toMillis(), TimeUnit.MILLISECONDS);
            }
        });
    }

    boolean isReady() {
        return ready;
    }

    private Rights rights() {
        if (ready) {
            Access access = store.access();
            if (access.revision() != rights.revision || access.enabled() != rights.enabled) {
                rights = new Rights(
                        access.enabled(),
                        access.revision(),
                        Grant.all(access).stream()
                                .filter(grant -> grant.permission()
                                        .map(each -> each.kind().equals(KIND))
                                        .orElse(true))
                                .collect(Collectors.groupingBy(
                                        Grant::user, Collectors.mapping(Grant::permission, Collectors.toList()))));
            }
        }
        return rights;
    }

    @Override
    public Optional<String> refusal(Client client, Command command, byte[][] words) {
        Rights now = rights();
        if (command.is(Flag.NO_AUTH)) {
            return Optional.empty();
        }
        if (isStranger(client.user(), client.outlet().isLocal())) {
            return Optional.of("NOAUTH Authentication required.");
        }
        if (!now.enabled) {
            return Optional.empty();
        }
        List<Optional<Permission>> own = now.users.getOrDefault(client.user(), List.of());
        if (own.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty();
        }
        return refusal(own, command, words).map(name -> {
            audit.record(new AuditEntry(
                    client.user(),
                    client.outlet().address(),
                    "Cache/" + command.name(),
                    name,
                    AuditEntry.Outcome.REFUSED,
                    "permission denied"));
            return "NOPERM User " + client.user() + " has no permissions to run the '" + command.name() + "' command"
                    + (name.isEmpty() ? "" : " on '" + name + "'");
        });
    }

    @Override
    public boolean isStranger(String user, boolean local) {
        return user.isEmpty() && (rights().enabled || !local);
    }

    /** The first name that the user must not use so; empty for the cache as a whole. */
    private static Optional<String> refusal(List<Optional<Permission>> own, Command command, byte[][] words) {
        Permission.Action wanted = command.is(Flag.ADMIN)
                ? Permission.Action.ADMIN
                : command.is(Flag.WRITE) ? Permission.Action.WRITE : Permission.Action.READ;
        int[] keys = command.keys().find(words);
        for (int place : keys) {
            Bytes key = Bytes.wrap(words[place]);
            if (own.stream()
                    .flatMap(Optional::stream)
                    .noneMatch(each -> allows(each, wanted) && each.range().contains(key))) {
                return Optional.of(key.toUtf8());
            }
        }
        // What names no key is about all of them, but for what is about the connection.
        boolean about = keys.length == 0
                && (command.group() == Command.Group.SERVER || command.group() == Command.Group.GENERIC)
                && (command.is(Flag.READONLY) || command.is(Flag.WRITE) || command.is(Flag.ADMIN));
        return about
                        && own.stream()
                                .flatMap(Optional::stream)
                                .noneMatch(each ->
                                        allows(each, wanted) && each.range().equals(EVERYTHING))
                ? Optional.of("")
                : Optional.empty();
    }

    private static boolean allows(Permission permission, Permission.Action wanted) {
        Permission.Action granted = permission.action();
        return granted == Permission.Action.ADMIN
                || granted == wanted
                || (granted == Permission.Action.READ_WRITE && wanted != Permission.Action.ADMIN);
    }

    @Override
    public void login(Client client, String user, String secret, Consumer<Optional<String>> answer) {
        new Callers(store.store().accounts())
                .login(user, secret, client.outlet().address())
                .exceptionally(_ -> Optional.empty())
                .thenAccept(known -> loop.execute(() -> answer.accept(known)));
    }
}
