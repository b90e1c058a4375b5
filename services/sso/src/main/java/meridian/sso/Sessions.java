package meridian.sso;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.access.ApiToken;
import meridian.access.AuditEntry;
import meridian.base.Bytes;
import meridian.cluster.JsonRow;
import meridian.cluster.StateFollower;
import meridian.command.SavedLogin;
import meridian.component.NodeContext;
import meridian.server.Json;
import meridian.server.Refusal;

/** Stores the sessions and their tokens. Every node has a copy in memory, so that a gateway can check a request on its event loop. */
final class Sessions implements StateFollower.Listener {
    static final String PREFIX = "session/";

    private static final int COOKIE_READS_MAX = 32;

    private final NodeContext node;
    private final SsoConfig config;
    private final ExternalUsers users;
    private final Map<String, Session> copy = new ConcurrentHashMap<>();
    private final Semaphore cookieReads = new Semaphore(COOKIE_READS_MAX);

    Sessions(NodeContext node, SsoConfig config) {
        this.node = node;
        this.config = config;
        this.users = new ExternalUsers(node, config);
    }

    @Override
    public void apply(Map<Bytes, Optional<Bytes>> values, boolean complete) {
        if (complete) {
            copy.keySet().removeIf(id -> !values.containsKey(Bytes.utf8(PREFIX + id)));
        }
        values.forEach((key, value) -> {
            if (key.toUtf8().startsWith(PREFIX)) {
                String id = key.toUtf8().substring(PREFIX.length());
                value.ifPresentOrElse(
                        json -> copy.put(id, Json.decode(json.array(), Session.class)), () -> copy.remove(id));
            }
        });
    }

    private JsonRow<Session> row(String id) {
        return new JsonRow<>(node.state(), PREFIX + id, Session.class);
    }

    long now() {
        return node.environment().clock().unixMillis();
    }

    /** Returns the copy in memory, which may lag behind. */
    Map<String, Session> cached() {
        return Collections.unmodifiableMap(copy);
    }

    /** Reads a session with all acknowledged changes. */
    Optional<Session> find(String id) {
        node.state().catchUp();
        return row(id).get();
    }

    /** Reads the session of an unauthenticated client's cookie. If many such reads are in progress, the copy in memory decides. */
    Optional<Session> findByCookie(String id) {
        if (copy.containsKey(id) || !cookieReads.tryAcquire()) {
            return Optional.ofNullable(copy.get(id));
        }
        try {
            return find(id);
        } finally {
            cookieReads.release();
        }
    }

    /** Reads the sessions that this node has applied. */
    Stream<Session> all() {
        return row("").below().values().stream();
    }

    /** Opens a session for the console or the command line. If this fails halfway, the token is never renewed, and nobody has its secret. */
    SavedLogin open(OidcClient.Login login, ProviderSpec provider) {
        users.requireAccessControl();
        admit(login.identity());
        users.set(login.identity());
        Session times = create("", "", login, provider);
        ApiToken.Issued issued = users.createToken(login.identity().user(), "session", times.expiresMillis());
        String id = issued.token().id();
        node.state()
                .update(txn -> row(id).put(
                                txn, create(id, "", login, provider).withToken(id, times.endsMillis(), users.state())));
        return new SavedLogin(login.identity().user(), issued.secret(), times.endsMillis(), true);
    }

    /** Opens a session that has neither a user nor a token. */
    Session openAtGateway(String id, String origin, OidcClient.Login login, ProviderSpec provider) {
        admit(login.identity());
        Session session = create(id, origin, login, provider);
        node.state().update(txn -> row(id).put(txn, session));
        return session;
    }

    private Session create(String id, String origin, OidcClient.Login login, ProviderSpec provider) {
        long now = now();
        long ends = now + ProviderSpec.millis(provider.sessionLifetime());
        long expires = Math.min(ends, now + ProviderSpec.millis(provider.tokenLifetime()));
        return new Session(
                id,
                origin,
                login.identity(),
                login.refreshToken(),
                now,
                now,
                expires,
                login.refreshToken().isEmpty() ? expires : ends,
                Map.of());
    }

    private void admit(Identity identity) {
        users.requireOwnName(identity);
        Failures.denyUnless(
                copy.values().stream()
                        .map(Session::identity)
                        .noneMatch(other -> other.user().equals(identity.user())
                                && !other.owner().equals(identity.owner())),
                "The name " + identity.user() + " belongs to another person who is logged in.");
        List<Session> oldest = copy.values().stream()
                .filter(each -> each.identity().owner().equals(identity.owner()))
                .sorted(Comparator.comparingLong(Session::createdMillis).reversed())
                .skip(config.sessionsPerUserMax() - 1L)
                .toList();
        Refusal.unless(
                copy.size() - oldest.size() < config.sessionsMax(),
                REFUSED,
                "The cluster has reached sso.sessions-max.");
        oldest.forEach(each -> end(each.id(), "", "The person has reached sso.sessions-per-user-max."));
    }

    /** Changes a session, unless it has ended. */
    Optional<Session> update(String id, UnaryOperator<Session> change) {
        return node.state().transact(txn -> {
            Optional<Session> changed = row(id).get(txn).map(change);
            changed.ifPresent(session -> row(id).put(txn, session));
            return changed;
        });
    }

    /** Returns a new token of the session, with its latest end as its expiry. */
    ApiToken.Issued createToken(String id, String title, Duration timeToLive) {
        Supplier<Refusal> ended = () -> Failures.denied("The session has ended: log in again.");
        Session session = find(id).orElseThrow(ended);
        long ends = timeToLive.isZero()
                ? session.endsMillis()
                : Math.min(session.endsMillis(), now() + timeToLive.toMillis());
        ApiToken.Issued issued =
                users.createToken(session.identity().user(), title, Math.min(ends, session.expiresMillis()));
        Session current = update(id, found -> found.withToken(issued.token().id(), ends, users.state()))
                .orElseThrow(ended);
        if (current.expiresMillis() != session.expiresMillis()) {
            renewTokens(current);
        }
        return new ApiToken.Issued(issued.token().withExpiry(ends), issued.secret());
    }

    /** Extends a session that the provider has confirmed. The tokens come first, so that the session is still due if they fail. */
    void renew(Session session, Identity identity, long confirmedMillis, ProviderSpec provider) {
        UnaryOperator<Session> renewal =
                each -> each.renewed(identity, confirmedMillis, ProviderSpec.millis(provider.tokenLifetime()));
        if (!session.isOfGateway()) {
            users.updateRoles(identity);
        }
        renewTokens(renewal.apply(session));
        update(session.id(), renewal).ifPresent(this::renewTokens);
    }

    private void renewTokens(Session session) {
        session.tokens().forEach((token, ends) -> users.renewToken(token, Math.min(ends, session.expiresMillis())));
    }

    /** Revokes the tokens before it deletes the row, which lists them. */
    void end(String id, String from, String reason) {
        node.state()
                .transact(txn -> {
                    Optional<Session> session = row(id).get(txn);
                    session.ifPresent(found -> {
                        // With its own token revoked, the session cannot create more.
                        if (!found.isOfGateway()) {
                            users.revokeToken(id);
                        }
                        found.tokens().keySet().stream()
                                .filter(token -> !token.equals(id))
                                .forEach(users::revokeToken);
                        row(id).delete(txn);
                    });
                    return session;
                })
                .ifPresent(ended -> node.audit()
                        .record(new AuditEntry(
                                ended.identity().user(),
                                from,
                                "Auth/Logout",
                                ended.origin(),
                                AuditEntry.Outcome.ALLOWED,
                                reason)));
    }
}
