package meridian.sso;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import meridian.command.ApiCall;
import meridian.command.SavedLogin;
import org.jspecify.annotations.Nullable;

/** The endpoints for logins and sessions. The node talks to the provider, so a command needs neither its address nor the client's secret. */
public final class SsoApi {
    public static final ApiCall<ApiCall.None, String[]> PROVIDERS = ApiCall.of(
            "GET login/providers", "Lists the identity providers at which people can log in.", String[].class);
    public static final ApiCall<CodeLogin, String> AUTHORIZE = new ApiCall<>(
            "POST login/authorize",
            "Returns the URL at which a person logs in. The provider then redirects to http://127.0.0.1:PORT/callback.",
            CodeLogin.class,
            String.class);
    public static final ApiCall<CodeLogin, SavedLogin> CODE = new ApiCall<>(
            "POST login/code",
            "Opens a session with the query of the provider's redirect.",
            CodeLogin.class,
            SavedLogin.class);
    public static final ApiCall<DeviceLogin, Device> DEVICE = new ApiCall<>(
            "POST login/device",
            "Begins a login that a person confirms on another device.",
            DeviceLogin.class,
            Device.class);
    public static final ApiCall<DeviceCode, DeviceState> DEVICE_POLL = new ApiCall<>(
            "POST login/device-poll",
            "Opens a session if the person has confirmed the login.",
            DeviceCode.class,
            DeviceState.class);
    public static final ApiCall<Workload, SavedLogin> EXCHANGE = new ApiCall<>(
            "POST login/exchange",
            "Exchanges a workload's identity token for a short-lived token.",
            Workload.class,
            SavedLogin.class);
    public static final ApiCall<Logout, Boolean> LOGOUT = new ApiCall<>(
            "POST login/end",
            "Ends the session that has this token, also while access control is off.",
            Logout.class,
            Boolean.class);
    public static final ApiCall<ApiCall.None, OpenSession[]> SESSIONS =
            ApiCall.of("GET sessions", "Lists the sessions of people.", OpenSession[].class);
    public static final ApiCall<String, Boolean> END =
            ApiCall.named("DELETE sessions/{name}", "Ends all sessions of the user with this name.", Boolean.class);

    private SsoApi() {}

    public record CodeLogin(
            String provider,
            int port,

            @JsonPropertyDescription("A random secret for PKCE; the same in both requests.")
            String verifier,

            @JsonPropertyDescription("The query of the provider's redirect; only in the second request.") @Nullable
            String query) {
        /** The client chooses only the port, so that it cannot present a code that was sent to an application's site. */
        LoginAttempt attempt() {
            return new LoginAttempt(provider, "http://127.0.0.1:" + port + "/callback", verifier, "/");
        }
    }

    public record DeviceLogin(String provider) {}

    public record Device(String deviceCode, String userCode, String url, long intervalSeconds, long lifetimeSeconds) {}

    public record DeviceCode(String provider, String deviceCode) {}

    public record DeviceState(@Nullable SavedLogin login, boolean slowDown) {}

    public record Workload(String identityToken) {}

    public record Logout(String token) {}

    /** @param origin of the gateway's site; empty for the console and the command line */
    public record OpenSession(
            String user, String provider, String origin, List<String> roles, long createdMillis, long endsMillis) {}
}
