package meridian.deploy;

import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.Caller;
import meridian.api.Request;
import meridian.base.Hashes;
import meridian.cluster.JsonRow;
import meridian.component.NodeContext;
import meridian.component.SingleSignOn;
import meridian.deploy.spec.Programs;
import meridian.deploy.state.Deployment;
import meridian.node.application.ApplicationFile;
import meridian.run.Origin;
import meridian.run.ProcessRuntime;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the tokens of an application's processes when a token that has deployed it is revoked. Code that was deployed
 * with that token may have passed them on.
 *
 * <p>The leader first retires them, so that new processes get new ones. It then restarts the services by a release, and
 * revokes the retired tokens when that has ended. That release runs the same code, which may pass the new tokens on too.
 * So all this is repeated whenever a part of that code has been replaced.
 */
final class Credentials {
    private static final String PREFIX = "credentials/";

    /** The deployed code can delay a rollout, so the tokens are revoked after this time in any case. */
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(10);

    private final NodeContext node;

    /**
     * @param deployTokens the expiry of each token that has changed or run the application's code, by its id
     * @param suspects the fingerprints of the services and jobs that ran at the last revocation, and still do
     * @param retirement null unless tokens are being replaced
     */
    record Row(
            Map<String, Long> deployTokens,
            Set<String> suspects,
            @Nullable Retirement retirement) {
        static final Row NONE = new Row(Map.of(), Set.of(), null);

        Row with(@Nullable Retirement next) {
            return new Row(deployTokens, suspects, next);
        }
    }

    /**
     * @param restarted whether the release that replaces the instances has begun
     * @param ofRevocation whether a revocation has caused it, so that all current code is suspect
     */
    record Retirement(Set<String> tokens, long deadlineMillis, boolean restarted, boolean ofRevocation) {}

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
            row(application).put(txn, new Row(tokens, before.suspects, before.retirement));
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
     * @param current returns the services and jobs of the current release
     * @param restart begins a release that replaces all instances, and returns false if it has to be tried again
     */
    boolean advance(String application, Deployment deployment, Supplier<Programs> current, BooleanSupplier restart) {
        Row seen = row(application).get().orElse(Row.NONE);
        Map<String, Long> valid = new TreeMap<>(seen.deployTokens);
        valid.entrySet().removeIf(each -> !exists(each.getKey()) && !hasExpired(each.getValue()));
        boolean isIdle = deployment.rollout() == null;
        Row next = seen;
        if (valid.size() < seen.deployTokens.size()) {
            next = new Row(valid, seen.suspects, retireAll(application, seen.retirement, true));
        } else if (seen.retirement != null) {
            next = continueRetirement(application, seen, seen.retirement, isIdle, current, restart);
        } else if (isIdle
                && !seen.suspects.isEmpty()
                && !fingerprints(current.get()).containsAll(seen.suspects)) {
            next = seen.with(retireAll(application, null, false));
        }
        if (!next.equals(seen)) {
            replace(application, seen, next);
        }
        return next.retirement != null;
    }

    /** Retires all tokens that exist now. A retirement in progress keeps its deadline. */
    private Retirement retireAll(String application, @Nullable Retirement before, boolean ofRevocation) {
        long deadline = before == null ? now() + RESTART_TIMEOUT.toMillis() : before.deadlineMillis;
        return new Retirement(tokensOfProcesses(application), deadline, false, ofRevocation);
    }

    private Row continueRetirement(
            String application,
            Row seen,
            Retirement retirement,
            boolean isIdle,
            Supplier<Programs> current,
            BooleanSupplier restart) {
        if (now() > retirement.deadlineMillis || (isIdle && retirement.restarted)) {
            retirement.tokens.stream().filter(this::exists).forEach(this::revoke);
            return seen.with(retirement.restarted ? null : retireAll(application, null, retirement.ofRevocation));
        }
        if (!isIdle || retirement.restarted) {
            return seen;
        }
        // Processes that have started meanwhile, such as those of a rollout that was in progress, have new tokens.
        if (!retirement.tokens.containsAll(tokensOfProcesses(application))) {
            return seen.with(retireAll(application, retirement, retirement.ofRevocation));
        }
        Set<String> suspects = fingerprints(current.get());
        if (!retirement.ofRevocation) {
            suspects.retainAll(seen.suspects);
        }
        if (!restart.getAsBoolean()) {
            return seen;
        }
        return new Row(
                seen.deployTokens,
                suspects,
                new Retirement(retirement.tokens, retirement.deadlineMillis, true, retirement.ofRevocation));
    }

    /** Returns a hash of each service's and job's code, which a restart or a changed secret leaves as it is. */
    private static Set<String> fingerprints(Programs programs) {
        Set<String> hashes = new TreeSet<>();
        programs.processes().forEach((name, process) -> {
            Origin origin = process.origin();
            Object code = Arrays.asList(
                    name,
                    process.spec().command(),
                    new TreeMap<>(process.spec().env()),
                    origin.build(),
                    origin.image());
            hashes.add(HexFormat.of().formatHex(Hashes.sha256().digest(Json.encode(code))));
        });
        return hashes;
    }

    private boolean exists(String token) {
        return node.access().state().token(token).isPresent();
    }

    private Set<String> tokensOfProcesses(String application) {
        return node.access().state().tokens().values().stream()
                .map(Access.Token::content)
                .filter(token -> token.user().equals(ApplicationFile.accountOf(application))
                        && token.title().startsWith(ProcessRuntime.TOKEN_TITLE))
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
