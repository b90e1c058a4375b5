package meridian.registry.http;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.GoDuration;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Session;
import meridian.registry.catalog.Stored;
import meridian.registry.write.SessionCommand;
import meridian.server.AdminResponse;

/** {@code /v1/session}. The limits are Consul's. */
final class SessionEndpoints {
    private static final Duration TTL_MIN = Duration.ofSeconds(10);
    private static final Duration TTL_MAX = Duration.ofHours(24);
    private static final Duration LOCK_DELAY_DEFAULT = Duration.ofSeconds(15);
    private static final Duration LOCK_DELAY_MAX = Duration.ofSeconds(60);

    /** A smaller number is taken for seconds, not nanoseconds. */
    private static final int LOCK_DELAY_NANOS_MIN = 1000;

    private SessionEndpoints() {}

    static void addTo(Routes routes) {
        Function<Call, Bytes> all = call -> Keyspace.SESSION.key(call.datacenter());
        routes.action("PUT", "session/create", SessionEndpoints::create);
        routes.action(
                "PUT",
                "session/destroy/",
                call -> call.write(
                        List.of(new SessionCommand.DestroySession(call.datacenter(), call.name())),
                        Responses.json(true)));
        routes.action(
                "PUT",
                "session/renew/",
                call -> call.write(List.of(new SessionCommand.RenewSession(call.datacenter(), call.name())))
                        .thenApply(result -> list(result.orThrow().rows().getFirst().as(Session.class).stream())));
        routes.linearizable(
                "session/list", all, (call, catalog) -> list(call.readable(catalog, Session.class, all.apply(call))));
        routes.linearizable(
                "session/info/",
                all,
                (call, catalog) -> list(
                        call.readable(catalog, Session.class, Keyspace.SESSION.key(call.datacenter(), call.name()))));
        routes.linearizable(
                "session/node/",
                all,
                (call, catalog) -> list(call.readable(catalog, Session.class, all.apply(call))
                        .filter(each -> each.row().node().name().equalsIgnoreCase(call.name()))));
    }

    private static AdminResponse list(Stream<Stored<Session>> sessions) {
        return Responses.array(sessions.map(ConsulJson::session));
    }

    private static CompletableFuture<AdminResponse> create(Call call) {
        Body body = call.body();
        Duration ttl = GoDuration.parse(body.name("TTL", ""));
        if (!ttl.isZero() && (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0)) {
            throw RegistryException.failed("Invalid Session TTL: it must be between 10s and 24h.");
        }
        String behavior = body.name("Behavior", "release");
        Body.expect(behavior.equals("release") || behavior.equals("delete"), "Behavior", "release or delete");
        Session session = new Session(
                new NodeRef(call.datacenter(), body.name("Node", call.home().name())),
                call.registry().newId(),
                body.text("Name"),
                Caller.nameOf(call.caller()),
                Math.min(lockDelay(body).toMillis(), LOCK_DELAY_MAX.toMillis()),
                behavior.equals("delete"),
                body.text("TTL"),
                body.has("NodeChecks") || body.has("Checks")
                        ? Stream.of("NodeChecks", "Checks")
                                .flatMap(field -> body.texts(field).stream())
                                .distinct()
                                .toList()
                        : List.of(Check.LIVENESS),
                body.objects("ServiceChecks").stream()
                        .map(check -> check.requiredName("ID"))
                        .toList());
        return call.write(
                List.of(new SessionCommand.CreateSession(session)), Responses.json(Map.of("ID", session.id())));
    }

    private static Duration lockDelay(Body body) {
        Duration delay = body.has("LockDelay") ? body.duration("LockDelay") : LOCK_DELAY_DEFAULT;
        return body.isNumber("LockDelay") && delay.toNanos() < LOCK_DELAY_NANOS_MIN
                ? Duration.ofSeconds(delay.toNanos())
                : delay;
    }
}
