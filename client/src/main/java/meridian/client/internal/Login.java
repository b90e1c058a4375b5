package meridian.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The token for each call: the user's own, or a login token that is replaced by logging in again. */
final class Login {
    /** The token when access control is off. */
    static final String NO_TOKEN = "";

    private final Credentials credentials;
    private final BiFunction<String, String, CompletableFuture<String>> authenticate;

    private @Nullable CompletableFuture<String> token;

    /** @param authenticate gets a token for user and password, {@link #NO_TOKEN} if there is no need for one */
    Login(Credentials credentials, BiFunction<String, String, CompletableFuture<String>> authenticate) {
        this.credentials = credentials;
        this.authenticate = authenticate;
    }

    /** Concurrent callers share one login. */
    CompletableFuture<String> token() {
        return switch (credentials) {
            case Credentials.None none -> CompletableFuture.completedFuture(NO_TOKEN);
            case Credentials.Token(String given) -> CompletableFuture.completedFuture(given);
            case Credentials.Password(String user, String password) -> token(user, password);
        };
    }

    private CompletableFuture<String> token(String user, String password) {
        CompletableFuture<String> fresh;
        synchronized (this) {
            if (token != null && !token.isCompletedExceptionally()) {
                return token;
            }
            fresh = new CompletableFuture<>();
            token = fresh;
        }
        authenticate.apply(user, password).whenComplete((got, error) -> {
            if (error != null) {
                fresh.completeExceptionally(error);
            } else {
                fresh.complete(got);
            }
        });
        return fresh;
    }

    /** The token was rejected. True if another login may give a valid one. */
    synchronized boolean forget(String refused) {
        if (!(credentials instanceof Credentials.Password)) {
            return false;
        }
        if (token != null && token.isDone() && refused.equals(token.getNow(refused))) {
            token = null;
        }
        return true;
    }
}
