package meridian.sso;

import com.nimbusds.jose.util.Base64URL;
import java.util.Base64;
import java.util.regex.Pattern;
import meridian.base.Bytes;

/**
 * One run of the authorization code flow. Only the client stores it, so an unauthenticated request leaves nothing on a node, and any node can
 * complete it. The state and the nonce are derived from it, which binds the provider's response to this client, provider and redirect URI.
 *
 * @param verifier the secret of PKCE
 * @param returnTo the path that a browser opens afterwards
 */
record LoginAttempt(String provider, String redirectUri, String verifier, String returnTo) {
    /** Browsers read {@code //host} and {@code /\host} as another site, and ignore tabs and line breaks while they do. */
    private static final Pattern LOCAL_PATH = Pattern.compile("/(?![/\\\\])[!-~]{0,1500}");

    LoginAttempt {
        Failures.denyUnless(isLocalPath(returnTo), "A login can return only to a path of this site.");
        Failures.denyUnless(verifier.matches("[\\w-]{43,128}"), "The verifier must have 43 to 128 letters and digits.");
    }

    static boolean isLocalPath(String path) {
        return LOCAL_PATH.matcher(path).matches();
    }

    String state() {
        return Secrets.hash("state", provider, redirectUri, verifier, returnTo);
    }

    String nonce() {
        return Secrets.hash("nonce", verifier);
    }

    /** The redirect URI is left out, so that a client cannot present a code that was sent to another site. */
    String encode() {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Bytes.utf8(String.join(" ", provider, verifier, returnTo))
                        .array());
    }

    static LoginAttempt decode(String encoded, String redirectUri) {
        String[] parts = new Base64URL(encoded).decodeToString().split(" ", -1);
        Failures.denyUnless(parts.length == 3, "The login has expired, or was not started in this browser: try again.");
        return new LoginAttempt(parts[0], redirectUri, parts[1], parts[2]);
    }
}
