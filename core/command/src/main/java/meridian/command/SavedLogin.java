package meridian.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * What {@code meridian login} has stored for a cluster.
 *
 * @param endsMillis the latest end, in Unix time
 * @param isSession whether it is a person's session, which can create further tokens, or an API token
 * @param tokenId only for a login with a password, whose token a logout revokes
 */
public record SavedLogin(
        String user,
        String token,
        long endsMillis,
        boolean isSession,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String tokenId) {
    /**
     * {@code meridian env} sets this to the id of the token that it prints. Commands then prefer the saved login to that token, which expires
     * sooner.
     */
    public static final String VARIABLE = "MERIDIAN_LOGIN_TOKEN_ID";

    public SavedLogin(String user, String token, long endsMillis, boolean isSession) {
        this(user, token, endsMillis, isSession, null);
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return user;
    }
}
