package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** Bearer authentication by the cluster's API tokens. Nothing is cached, so a revocation applies to the next request. */
record TokenLogin(String realm, TokenConfig config, ClusterUsers users) implements Login {
    TokenLogin {
        if (config.roles().isEmpty()) {
            throw new IllegalArgumentException("guard.tokens.roles needs at least one of the cluster's roles");
        }
    }

    @Override
    public String scheme() {
        return "Bearer";
    }

    @Override
    public String challenge() {
        return "Bearer realm=\"" + realm + "\"";
    }

    @Override
    public @Nullable CompletionStage<Optional<Reply>> request(Request request, String credentials) {
        Optional<ClusterUsers.User> user = users.of(credentials);
        if (user.filter(each -> !Collections.disjoint(each.roles(), config.roles()))
                .isPresent()) {
            return null;
        }
        return CompletableFuture.completedFuture(Optional.of(
                user.isPresent()
                        ? Reply.of(HttpResponseStatus.FORBIDDEN, "Your roles do not allow this.")
                        : Login.unauthorized(challenge() + ", error=\"invalid_token\"", "The token is invalid.")));
    }

    @Override
    public List<String> ownHeaders() {
        return config.userHeader().stream().toList();
    }

    /** The token is valid at all of the cluster's ports, so no origin gets it. */
    @Override
    public boolean forward() {
        return false;
    }

    @Override
    public void introduce(String credentials, HttpHeaders toOrigin) {
        config.userHeader()
                .ifPresent(header ->
                        users.of(credentials).ifPresent(user -> toOrigin.set(header, HeaderText.of(user.name()))));
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
