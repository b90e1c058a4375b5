package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/**
 * Access control for requests, and security headers for responses. For each request, in this order: {@link #refuse};
 * {@link #request}; {@link #introduce} on the upstream headers; {@link #complete} on every response, including local
 * replies. Shared by all event loops; never blocks.
 */
public final class Guard implements AutoCloseable {
    private final Check[] checks;
    private final @Nullable Logins logins;
    private final @Nullable BrowserLogin browsers;
    private final @Nullable Cors cors;
    private final @Nullable SecurityHeaders securityHeaders;

    /**
     * @throws IllegalArgumentException if a configured file cannot be used
     */
    public Guard(GuardConfig config, Ports ports) {
        this.cors = config.cors().map(it -> new Cors(it, config.override())).orElse(null);
        this.securityHeaders = config.securityHeaders() ? new SecurityHeaders(config.override()) : null;
        this.browsers =
                config.login().map(login -> BrowserLogin.of(login, ports)).orElse(null);
        this.logins = Logins.of(config, ports).orElse(null);
        List<Check> all = new ArrayList<>();
        if (Lists.areNeededFor(config)) {
            all.add(new Lists(config));
        }
        config.rates().forEach(rate -> all.add(new RateLimit(rate, ports)));
        // Preflight requests carry no credentials, so this comes before authentication.
        if (cors != null) {
            all.add(cors);
        }
        if (logins != null && browsers == null) {
            all.add(logins);
        }
        this.checks = all.toArray(Check[]::new);
    }

    /** Null if the request may continue. */
    public @Nullable Reply refuse(Request request) {
        for (Check check : checks) {
            Reply reply = check.refuse(request);
            if (reply != null) {
                return reply;
            }
        }
        return null;
    }

    /**
     * Runs the slow checks: verifies a password or token that is not cached.
     *
     * @return null if the request may continue at once, as usual; otherwise the result, on a thread that must not
     *     block: a reply, or empty if the request may continue
     */
    public @Nullable CompletionStage<Optional<Reply>> request(Request request) {
        if (browsers != null) {
            BrowserLogin.removeForgedHeaders(request);
            if (!hasCredentials(request)) {
                return browsers.request(request);
            }
        }
        return logins == null ? null : logins.request(request);
    }

    /** Returns whether the header Authorization has a configured scheme, which then takes precedence over a session. */
    private boolean hasCredentials(Request request) {
        return logins != null && logins.refuse(request) == null;
    }

    /** Returns a check of whether an accepted request may go on, if its session or token can be revoked; otherwise null. */
    public @Nullable BooleanSupplier validity(Request request) {
        if (browsers != null && !hasCredentials(request)) {
            return browsers.validity(request);
        }
        return logins == null ? null : logins.validity(request);
    }

    /**
     * Passes the client's identity to the origin, and removes headers that only the gateway may set. For accepted
     * requests.
     */
    public void introduce(Request request, HttpHeaders toOrigin) {
        boolean bySession = browsers != null && !hasCredentials(request);
        if (logins != null) {
            logins.introduce(request, toOrigin);
        }
        if (browsers != null && bySession) {
            browsers.introduce(request, toOrigin);
        }
    }

    /** Adds CORS and security headers. The origin's own are kept, unless configured otherwise. */
    public void complete(Request request, HttpHeaders response) {
        if (cors != null) {
            cors.complete(request, response);
        }
        if (securityHeaders != null) {
            securityHeaders.complete(request, response);
        }
    }

    /** Stops background work, once no request is in flight. */
    @Override
    public void close() {
        if (logins != null) {
            logins.close();
        }
    }
}
