package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import meridian.edge.request.OwnHeaders;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** Authenticates requests by any of several schemes. */
final class Logins implements Check, AutoCloseable {
    private final List<Login> logins;
    private final OwnHeaders own;
    private final Reply missing;

    Logins(List<Login> logins) {
        this.logins = logins;
        this.own = new OwnHeaders(
                logins.stream().flatMap(login -> login.ownHeaders().stream()).toList());
        Reply reply = Login.unauthorized("", "Please log in.");
        reply.headers()
                .set(
                        HttpHeaderNames.WWW_AUTHENTICATE,
                        logins.stream().map(Login::challenge).toList());
        this.missing = reply;
    }

    static Optional<Logins> of(GuardConfig config, Ports ports) {
        List<Login> logins = new ArrayList<>();
        config.tokens()
                .ifPresent(tokens -> logins.add(new TokenLogin(
                        config.realm(),
                        tokens,
                        ports.users()
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "guard.tokens needs the cluster's users: run the gateway in a node")))));
        config.basic().ifPresent(basic -> logins.add(new Basic(config.realm(), basic, ports)));
        config.jwt().ifPresent(jwt -> logins.add(new Jwt(config.realm(), jwt, ports)));
        return logins.isEmpty() ? Optional.empty() : Optional.of(new Logins(List.copyOf(logins)));
    }

    @Override
    public @Nullable Reply refuse(Request request) {
        return login(authorization(request)) == null ? missing : null;
    }

    @Nullable
    CompletionStage<Optional<Reply>> request(Request request) {
        String authorization = authorization(request);
        Login login = login(authorization);
        return login == null ? null : login.request(request, credentials(login, authorization));
    }

    @Nullable
    BooleanSupplier validity(Request request) {
        String authorization = authorization(request);
        return login(authorization) instanceof TokenLogin tokens
                ? () -> tokens.request(request, credentials(tokens, authorization)) == null
                : null;
    }

    /** Of several Authorization headers the origin gets the verified one. */
    void introduce(Request request, HttpHeaders toOrigin) {
        String authorization = authorization(request);
        own.removeFrom(toOrigin);
        Login login = login(authorization);
        if (login != null) {
            login.introduce(credentials(login, authorization), toOrigin);
            if (login.forward()) {
                toOrigin.set(HttpHeaderNames.AUTHORIZATION, authorization);
            } else {
                toOrigin.remove(HttpHeaderNames.AUTHORIZATION);
            }
        }
    }

    private static String authorization(Request request) {
        String value = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        return value == null ? "" : value;
    }

    private @Nullable Login login(String authorization) {
        for (int i = 0; i < logins.size(); i++) {
            String scheme = logins.get(i).scheme();
            if (authorization.length() > scheme.length()
                    && authorization.charAt(scheme.length()) == ' '
                    && authorization.regionMatches(true, 0, scheme, 0, scheme.length())) {
                return logins.get(i);
            }
        }
        return null;
    }

    private static String credentials(Login login, String authorization) {
        return authorization.substring(login.scheme().length()).strip();
    }

    @Override
    public void close() {
        logins.forEach(Login::close);
    }
}
