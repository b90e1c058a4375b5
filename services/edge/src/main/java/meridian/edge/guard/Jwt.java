package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.Ticker;
import meridian.edge.guard.JwtConfig.ClaimHeader;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** JWT bearer authentication (RFC 7519, RFC 6750). */
final class Jwt implements Login {
    private final JwtConfig config;
    private final String challenge;
    private final Clock clock;
    private final Ticker ticker;
    private final CredentialVerifier vetting;
    private final PeriodicRefresh<TokenKeys> keys;
    private final List<String> ownHeaders;

    Jwt(String realm, JwtConfig config, Ports ports) {
        this.config = config;
        this.challenge = "Bearer realm=\"" + realm + "\"";
        this.clock = ports.clock();
        this.ticker = ports.ticker();
        this.ownHeaders = config.headers().stream().map(ClaimHeader::header).toList();
        this.vetting = new CredentialVerifier(
                "tokens", config.rememberedMax(), config.threads(), config.waitingMax(), ports.randomness());
        this.keys = keys(ports.disk());
    }

    /** A file is read now, so that errors are noticed; a remote server may be temporarily down. */
    private PeriodicRefresh<TokenKeys> keys(Disk disk) {
        boolean inFile = "file".equals(config.keys().getScheme());
        PeriodicRefresh<TokenKeys> refreshed = new PeriodicRefresh<>(
                "The key set " + config.keys(),
                inFile
                        ? () -> disk.read(Path.of(config.keys()))
                        : new HttpSource(config.keys(), config.timeout(), config.keysBytesMax()),
                TokenKeys::parse,
                vetting::forgetAll,
                config.refresh(),
                config.refreshMin(),
                ticker);
        return inFile ? refreshed.startNow() : refreshed.start();
    }

    @Override
    public String scheme() {
        return "Bearer";
    }

    @Override
    public String challenge() {
        return challenge;
    }

    @Override
    public @Nullable CompletionStage<Optional<Reply>> request(Request request, String credentials) {
        return vetting.verify(credentials, request.begun(), threads -> verify(credentials, threads));
    }

    /** If no key matches, the keys may have been rotated, so they are reloaded before the token is refused. */
    private CompletionStage<Verdict> verify(String credentials, Executor threads) {
        return Tasks.supply(() -> verdict(credentials), threads)
                .thenCompose(verdict -> verdict.isPresent()
                        ? CompletableFuture.completedFuture(verdict.get())
                        : keys.again().thenApplyAsync(_ -> verdict(credentials).orElseGet(this::withoutKey), threads));
    }

    private Verdict withoutKey() {
        return keys.latest().isPresent()
                ? invalid("The token was signed with a key that is not known here.")
                : Verdict.wrong(Reply.of(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "Tokens cannot be checked at the moment, as their keys cannot be read: try again later."));
    }

    /** Empty if no key matches. */
    private Optional<Verdict> verdict(String credentials) {
        try {
            Token token = Token.parse(credentials);
            return keys.latest()
                    .flatMap(known -> known.verify(token))
                    .map(right ->
                            right ? verdict(new Claims(token.claims())) : invalid("The token's signature is wrong."));
        } catch (IllegalArgumentException _) {
            // The cause might leak the token's content.
            return Optional.of(invalid("The token cannot be read."));
        }
    }

    private Verdict verdict(Claims claims) {
        long now = clock.unixMillis();
        Optional<String> problem = claims.problem(config, now);
        if (problem.isPresent()) {
            return invalid(problem.get());
        }
        if (!claims.meet(config.claims())) {
            return Verdict.wrong(Reply.of(HttpResponseStatus.FORBIDDEN, "The token does not allow this.")
                    .with(HttpHeaderNames.WWW_AUTHENTICATE, challenge + ", error=\"insufficient_scope\""));
        }
        return Verdict.right(ticker.nanos() + claims.left(config, now).toNanos());
    }

    private Verdict invalid(String text) {
        return Verdict.wrong(
                Login.unauthorized(challenge + ", error=\"invalid_token\", error_description=\"" + text + "\"", text));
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
        if (!ownHeaders.isEmpty()) {
            Claims claims = new Claims(Token.parse(credentials).claims());
            for (ClaimHeader each : config.headers()) {
                claims.header(each.claim()).ifPresent(value -> toOrigin.set(each.header(), value));
            }
        }
    }

    @Override
    public void close() {
        keys.close();
        vetting.close();
    }
}
