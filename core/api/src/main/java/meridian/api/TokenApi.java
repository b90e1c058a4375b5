package meridian.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.time.Duration;
import meridian.access.ApiToken;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;
import org.jspecify.annotations.Nullable;

/** The endpoints for API tokens. A token is no resource, since the node chooses its id and returns its secret only once. */
public final class TokenApi {
    public static final ApiCall<NewToken, ApiToken.Issued> CREATE = new ApiCall<>(
            "POST tokens",
            "Creates an API token, and returns its secret once. A token cannot create another.",
            NewToken.class,
            ApiToken.Issued.class);
    public static final ApiCall<Filter, ApiToken[]> LIST =
            new ApiCall<>("GET tokens", "Lists tokens, without their secrets.", Filter.class, ApiToken[].class);
    public static final ApiCall<String, Boolean> DELETE = ApiCall.named(
            "DELETE tokens/{name}", "Revokes the token with this id, on all nodes at once.", Boolean.class);

    private TokenApi() {}

    public record NewToken(
            @JsonPropertyDescription("Its user (default: yourself). Only root may name another.") @Nullable
            String user,

            @JsonPropertyDescription("Its display name.") @Nullable
            String title,

            @JsonPropertyDescription("Its time to live; 0 for no expiry (default: 90 days).") @Nullable
            Long ttlSeconds) {}

    public record Filter(
            @JsonPropertyDescription("Only this user's tokens (default: all for root, otherwise your own).") @Nullable
            String of) {}

    /** @param timeToLive zero for no expiry */
    public static ApiToken.Issued create(
            ClusterConnection cluster, @Nullable String user, String title, Duration timeToLive) {
        // Rounded up, since 0 would mean that it never expires.
        return CREATE.send(cluster, new NewToken(user, title, Math.ceilDiv(timeToLive.toMillis(), 1000)));
    }
}
