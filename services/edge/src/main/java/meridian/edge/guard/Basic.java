package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import meridian.base.RateLimiter;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** HTTP Basic authentication (RFC 7617). */
final class Basic implements Login {
    private final BasicConfig config;
    private final String challenge;
    private final Reply wrong;
    private final List<String> ownHeaders;
    private final RateLimiter tries;
    private final CredentialVerifier vetting;
    private final PeriodicRefresh<Users> users;

    Basic(String realm, BasicConfig config, Ports ports) {
        this.config = config;
        this.challenge = "Basic realm=\"" + realm + "\", charset=\"UTF-8\"";
        this.wrong = Login.unauthorized(challenge, "The name or the password is wrong.");
        this.ownHeaders = config.userHeader().stream().toList();
        this.tries = ports.rateLimiter(config.tries(), config.clientsMax());
        this.vetting = new CredentialVerifier(
                "passwords", config.rememberedMax(), config.threads(), config.waitingMax(), ports.randomness());
        this.users = new PeriodicRefresh<>(
                        "The users file " + config.users(),
                        () -> ports.disk().read(config.users()),
                        Users::parse,
                        vetting::forgetAll,
                        config.refresh(),
                        config.refresh(),
                        ports.ticker())
                .startNow();
    }

    @Override
    public String scheme() {
        return "Basic";
    }

    @Override
    public String challenge() {
        return challenge;
    }

    @Override
    public @Nullable CompletionStage<Optional<Reply>> request(Request request, String credentials) {
        return vetting.verify(credentials, request.begun(), threads -> verify(request, credentials, threads));
    }

    /** An attempt is charged to the rate limit before it is verified, and refunded if it succeeds. */
    private CompletionStage<Verdict> verify(Request request, String credentials, Executor threads) {
        long client = Clients.number(request.client().address().getAddress());
        long now = request.begun();
        long wait = tries.take(client, now);
        if (wait > 0) {
            return CompletableFuture.completedFuture(
                    Verdict.wrong(RateLimit.tooMany("Too many failed logins from your address", wait)));
        }
        return Tasks.supply(
                () -> {
                    if (!isRight(credentials)) {
                        return Verdict.wrong(wrong);
                    }
                    tries.release(client);
                    return Verdict.right(now + config.remember().toNanos());
                },
                threads);
    }

    private boolean isRight(String credentials) {
        String both = decoded(credentials);
        int colon = both.indexOf(':');
        return colon > 0 && users.latest().orElseThrow().match(both.substring(0, colon), both.substring(colon + 1));
    }

    private static String decoded(String credentials) {
        try {
            return new String(Base64.getDecoder().decode(credentials), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            // No user has an empty name.
            return "";
        }
    }

    @Override
    public List<String> ownHeaders() {
        return ownHeaders;
    }

    @Override
    public boolean forward() {
        return config.forward();
    }

    @Override
    public void introduce(String credentials, HttpHeaders toOrigin) {
        if (config.userHeader().isPresent()) {
            String both = decoded(credentials);
            toOrigin.set(config.userHeader().get(), HeaderText.of(both.substring(0, both.indexOf(':'))));
        }
    }

    @Override
    public void close() {
        users.close();
        vetting.close();
    }
}
