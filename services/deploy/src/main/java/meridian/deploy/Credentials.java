package meridian.deploy;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.Caller;
import meridian.autoscale.process.Agent;
import meridian.cluster.JsonRow;
import meridian.component.NodeContext;
import meridian.component.SingleSignOn;
import meridian.component.api.Request;
import meridian.deploy.state.Deployment;
import meridian.node.application.ApplicationFile;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the tokens of an application's processes when a token that has deployed it is revoked. Code that was deployed
 * with that token may have passed them on.
 *
 * <p>The leader first retires them, so that new processes get new ones. It then restarts the services by a release, and
 * revokes the retired tokens when that has ended.
 */
final class Credentials {
    private static final String PREFIX = "credentials/";

    /** The deployed code can delay a rollout, so the tokens are revoked after this time in any case. */
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(10);

    private final NodeContext node;

    /**
     * @param deployTokens the expiry of each token that has changed or run the application's code, by its id
     * @param retirement null unless tokens are being replaced
     */
    record Row(Map<String, Long> deployTokens, @Nullable Retirement retirement) {
        static final Row NONE = new Row(Map.of(), null);
    }

    /** @param restarted whether the release that replaces the instances has begun */
    record Retirement(Set<String> tokens, long deadlineMillis, boolean restarted) {}

    Credentials(NodeContext node) {
        this.node = node;
    }

    private JsonRow<Row> row(String application) {
        return new JsonRow<>(node.state(), PREFIX + application, Row.class);
    }

    private long now() {
        return node.environment().clock().unixMillis();
    }

    /** Remembers the caller's token. A session of single sign-on is left out, since each logout revokes one. */
    void noteDeployment(Request request, String application) {
        if (!(request.caller() instanceof Caller.Token(String _, String id))
                || request.user().isUnlimited()
                || SingleSignOn.ofSession(node, request.caller()).isPresent()
                || row(application).get().orElse(Row.NONE).deployTokens.containsKey(id)) {
            return;
        }
        long expiresMillis = node.access()
                .state()
                .token(id)
                .map(token -> token.content().expiresMillis())
                .orElse(ApiToken.NEVER);
        node.state().update(txn -> {
            Row before = row(application).get(txn).orElse(Row.NONE);
            Map<String, Long> tokens = new TreeMap<>(before.deployTokens);
            tokens.values().removeIf(this::hasExpired);
            tokens.put(id, expiresMillis);
            row(application).put(txn, new Row(tokens, before.retirement));
        });
    }

    private boolean hasExpired(long expiresMillis) {
        return expiresMillis != ApiToken.NEVER && expiresMillis <= now();
    }

    boolean isRetired(String application, String token) {
        Retirement retirement = row(application).get().orElse(Row.NONE).retirement;
        return retirement != null && retirement.tokens.contains(token);
    }

    /**
     * Takes the next step on the leader, and returns whether more will follow.
     *
     * @param restart begins a release that replaces all instances, and returns false if it has to be tried again
     */
    boolean advance(String application, Deployment deployment, BooleanSupplier restart) {
        Row seen = row(application).get().orElse(Row.NONE);
        Access access = node.access().state();
        Map<String, Long> valid = new TreeMap<>(seen.deployTokens);
        valid.entrySet().removeIf(each -> access.token(each.getKey()).isEmpty() && !hasExpired(each.getValue()));
        Retirement retirement = seen.retirement;
        if (valid.size() < seen.deployTokens.size()) {
            long deadline = retirement == null ? now() + RESTART_TIMEOUT.toMillis() : retirement.deadlineMillis;
            replace(
                    application,
                    seen,
                    new Row(valid, new Retirement(tokensOfProcesses(access, application), deadline, false)));
            return true;
        }
        if (retirement == null) {
            return false;
        }
        boolean isIdle = deployment.rollout() == null;
        if (now() > retirement.deadlineMillis || (isIdle && retirement.restarted)) {
            retirement.tokens.stream()
                    .filter(id -> access.token(id).isPresent())
                    .forEach(this::revoke);
            replace(application, seen, new Row(valid, null));
        } else if (isIdle && restart.getAsBoolean()) {
            replace(
                    application,
                    seen,
                    new Row(valid, new Retirement(retirement.tokens, retirement.deadlineMillis, true)));
        }
        return true;
    }

    private static Set<String> tokensOfProcesses(Access access, String application) {
        return access.tokens().values().stream()
                .map(Access.Token::content)
                .filter(token -> token.user().equals(ApplicationFile.accountOf(application))
                        && token.title().startsWith(Agent.TOKEN_TITLE))
                .map(ApiToken::id)
                .collect(Collectors.toSet());
    }

    private void revoke(String id) {
        node.state().await(node.store().accounts().change(new AccessChange.RevokeToken(id)));
    }

    private void replace(String application, Row seen, Row next) {
        node.state().update(txn -> {
            if (row(application).get(txn).equals(Optional.of(seen))) {
                row(application).put(txn, next);
            }
        });
    }

    void delete(String application) {
        node.state().update(row(application)::delete);
    }
}
