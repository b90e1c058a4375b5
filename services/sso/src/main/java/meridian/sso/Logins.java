package meridian.sso;

import static meridian.server.Refusal.Code.UNAVAILABLE;
import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import io.micrometer.core.instrument.Counter;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.access.ApiToken;
import meridian.access.AuditEntry;
import meridian.base.LruMap;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/** Runs the logins of people and workloads, limits those that reach a provider, and writes their outcomes to the audit log. */
final class Logins {

    private final NodeContext node;
    private final Providers providers;
    private final Sessions sessions;
    private final ExternalUsers users;
    private final LoginLimits limits;

    /** The last token that this node has issued to each workload. */
    private final Map<String, AtomicReference<ApiToken.@Nullable Issued>> workloadTokens;

    Logins(NodeContext node, SsoConfig config, Providers providers, Sessions sessions) {
        this.node = node;
        this.providers = providers;
        this.sessions = sessions;
        this.users = new ExternalUsers(node, config);
        this.limits = new LoginLimits(config.loginsPerMinute(), node.environment());
        this.workloadTokens = Collections.synchronizedMap(new LruMap<>(config.usersMax()));
    }

    String authorizationUrl(LoginAttempt attempt) {
        return new OidcClient(providers.forPeople(attempt.provider())).authorizationUrl(attempt);
    }

    /** Completes the authorization code flow, and opens a session with the given function. */
    <T> T complete(
            LoginAttempt attempt, String query, String from, BiFunction<OidcClient.Login, ProviderSpec, T> open) {
        return atProvider(attempt.provider(), from, client -> {
            OidcClient.Login login = client.complete(attempt, query);
            return succeeded(
                    login.identity(), from, open.apply(login, client.provider().spec()));
        });
    }

    SsoApi.Device beginDevice(String provider, String from) {
        return atProvider(
                provider,
                from,
                client -> client.beginDevice(
                        new CodeVerifier(Secrets.random(node.environment().randomness()))));
    }

    SsoApi.DeviceState pollDevice(String provider, String code, String from) {
        return atProvider(provider, from, client -> {
            OidcClient.DevicePoll poll = client.pollDevice(code);
            return new SsoApi.DeviceState(
                    poll.login()
                            .map(login -> succeeded(
                                    login.identity(),
                                    from,
                                    sessions.open(login, client.provider().spec())))
                            .orElse(null),
                    poll.slowDown());
        });
    }

    ApiToken.Issued exchange(String identityToken, String from) {
        return audited("", from, () -> {
            users.requireAccessControl();
            IdentityToken token = IdentityToken.parse(identityToken);
            Provider provider = providers.all().stream()
                    .filter(each -> token.isForWorkloadsOf(each.spec()))
                    .findFirst()
                    .orElseThrow(() -> Failures.denied("No identity provider has the issuer "
                            + token.unverified().getIssuer() + " and the audience "
                            + token.unverified().getAudience() + "."));
            Failures.denyUnless(
                    providers.known().stream().noneMatch(each -> token.isForPeopleOf(each.spec())),
                    "This token was issued to a person, who has to use `meridian login`.");
            Identity identity = Identity.ofWorkload(
                    provider.name(),
                    provider.spec(),
                    Claims.of(
                            provider.verify(token, provider.spec().audience()),
                            provider.spec().trustEmail()));
            return succeeded(
                    identity,
                    from,
                    tokenOf(identity, ProviderSpec.millis(provider.spec().workloadTokenLifetime())));
        });
    }

    /** Instances of a workload share a token for a third of its lifetime. Otherwise each connection to Kafka would be a write, and count against the user's tokens. */
    private ApiToken.Issued tokenOf(Identity identity, long lifetimeMillis) {
        AtomicReference<ApiToken.@Nullable Issued> last =
                workloadTokens.computeIfAbsent(identity.owner() + " " + lifetimeMillis, _ -> new AtomicReference<>());
        synchronized (last) {
            ApiToken.Issued issued = last.get();
            if (issued == null
                    || sessions.now() - issued.token().createdMillis() > lifetimeMillis / 3
                    || node.access().userOf(issued.secret()).isEmpty()) {
                users.set(identity);
                issued = users.createToken(identity.user(), "workload", sessions.now() + lifetimeMillis);
                node.state().catchUp();
                last.set(issued);
            }
            return issued;
        }
    }

    private <T> T atProvider(String provider, String from, Function<OidcClient, T> step) {
        return limits.run(
                from, () -> audited(provider, from, () -> step.apply(new OidcClient(providers.forPeople(provider)))));
    }

    private <T> T audited(String provider, String from, Supplier<T> login) {
        try {
            return login.get();
        } catch (Refusal | SystemState.Unavailable e) {
            record(new AuditEntry(
                    "", from, AuditEntry.LOGIN, provider, AuditEntry.Outcome.REFUSED, Tasks.messageOf(e)));
            // A login can always be repeated.
            if (e instanceof Refusal refusal && refusal.code() != UNKNOWN_OUTCOME) {
                throw refusal;
            }
            throw new Refusal(UNAVAILABLE, Tasks.messageOf(e), e);
        }
    }

    private <T> T succeeded(Identity identity, String from, T result) {
        record(new AuditEntry(
                identity.user(),
                from,
                AuditEntry.LOGIN,
                identity.owner().provider() + ": " + identity.subject() + " as " + String.join(", ", identity.roles()),
                AuditEntry.Outcome.ALLOWED,
                ""));
        return result;
    }

    private void record(AuditEntry entry) {
        node.audit().record(entry);
        Counter.builder("meridian.sso.logins")
                .description("Logins through identity providers")
                .tag("outcome", Kind.written(entry.outcome()))
                .register(node.metrics().registry())
                .increment();
    }
}
