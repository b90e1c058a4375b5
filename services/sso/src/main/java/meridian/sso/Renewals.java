package meridian.sso;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import meridian.access.Access;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's work on sessions: it renews them at the provider, and removes what has ended. Clients never renew, so a refresh token that can be
 * used only once has one user. Safety does not depend on the leader, since a token that is not renewed expires.
 */
final class Renewals implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Renewals.class);
    private static final int IN_PROGRESS_PER_PROVIDER_MAX = 32;
    private static final int RETRIES_PER_LIFETIME = 60;

    private final Providers providers;
    private final Sessions sessions;
    private final ExternalUsers users;

    /** The provider of each session that is being renewed. */
    private final Map<String, String> inProgress = new ConcurrentHashMap<>();

    private final Map<String, Long> retryMillis = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Tasks.virtualThreads("sso-renewal"));

    Renewals(Providers providers, Sessions sessions, ExternalUsers users) {
        this.providers = providers;
        this.sessions = sessions;
        this.users = users;
    }

    /** Does not wait for any provider. */
    void run() {
        // A session is stored after its token, and a token after its provider, so they are read in the opposite order.
        List<Session> all = List.copyOf(sessions.cached().values());
        Access access = users.state();
        Set<String> names = providers.all().stream().map(Provider::name).collect(Collectors.toSet());
        long now = sessions.now();
        revokeEndedTokens(access, names, now);
        retryMillis.values().removeIf(millis -> millis <= now);
        for (Session session : all) {
            Optional<String> ended = session.endReason(now, access, names);
            if (ended.isPresent()) {
                sessions.end(session.id(), "", ended.get());
            } else if (session.isDue(now) && !retryMillis.containsKey(session.id())) {
                startRenewal(session);
            }
        }
    }

    /** An expired token admits no new request, but only its revocation ends a watch on keys. */
    private void revokeEndedTokens(Access access, Set<String> names, long now) {
        access.tokens().values().stream()
                .map(Access.Token::content)
                .filter(token -> access.user(token.user())
                        .flatMap(Access.User::external)
                        .filter(owner -> token.hasEnded(now) || !names.contains(owner.provider()))
                        .isPresent())
                .forEach(token -> users.revokeToken(token.id()));
    }

    private void startRenewal(Session session) {
        String provider = session.identity().owner().provider();
        if (Collections.frequency(inProgress.values(), provider) < IN_PROGRESS_PER_PROVIDER_MAX
                && inProgress.putIfAbsent(session.id(), provider) == null) {
            Tasks.run(
                            () -> sessions.find(session.id())
                                    .filter(current -> current.isDue(sessions.now()))
                                    .ifPresent(this::renew),
                            threads)
                    .whenComplete((_, failure) -> {
                        if (failure != null) {
                            LOG.debug("Failed to renew a session of {}", session, failure);
                            retryMillis.put(
                                    session.id(),
                                    sessions.now()
                                            + (session.expiresMillis() - session.confirmedMillis())
                                                    / RETRIES_PER_LIFETIME);
                        }
                        inProgress.remove(session.id());
                    });
        }
    }

    private void renew(Session session) {
        Provider provider = providers.forPeople(session.identity().owner().provider());
        long sent = sessions.now();
        try {
            Identity identity = new OidcClient(provider)
                    .renew(session, token -> sessions.update(session.id(), each -> each.withRefreshToken(token)));
            provider.reportRenewal(Optional.empty());
            sessions.renew(session, identity, sent, provider.spec());
        } catch (Refusal e) {
            if (e.code() != Refusal.Code.PERMISSION_DENIED) {
                provider.reportRenewal(Optional.of(Tasks.messageOf(e)));
                throw e;
            }
            sessions.end(session.id(), "", Tasks.messageOf(e));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
