package meridian.node.pki;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.command.ApiCall;

/** The endpoints for the cluster's CAs, and for joining it. */
public final class PkiApi {
    public static final ApiCall<Authorities.Pem, Boolean> ADOPT = new ApiCall<>(
            "POST cluster/authorities",
            "Stores the cluster's CAs with their keys, so that the nodes renew their own certificates.",
            Authorities.Pem.class,
            Boolean.class);

    public static final ApiCall<ApiCall.None, String> AUTHORITY = ApiCall.of(
            "GET login/authority",
            "Returns the certificate of the nodes' CA, and during a rotation the other one too. Compare the first one's fingerprint before you trust it.",
            String.class);

    public static final ApiCall<NewToken, String> INVITE = new ApiCall<>(
            "POST join-tokens",
            "Creates a token with which machines can join the cluster, and returns it once.",
            NewToken.class,
            String.class);

    public static final ApiCall<ApiCall.None, Boolean> REVOKE =
            ApiCall.of("DELETE join-tokens", "Revokes all join tokens.", Boolean.class);

    public static final ApiCall<Secret, String> SETTINGS = new ApiCall<>(
            "POST login/join/settings",
            "Returns this node's configuration file, for a machine with a join token.",
            Secret.class,
            String.class);

    public static final ApiCall<Joiner, Admission> JOIN = new ApiCall<>(
            "POST login/join",
            "Adds a machine with a join token as a member, and returns its certificates and keys.",
            Joiner.class,
            Admission.class);

    public static final ApiCall<Rotate, String[]> ROTATE = new ApiCall<>(
            "POST cluster/authorities/rotate",
            "Takes the next step in replacing the CAs, and returns what it waits for. Repeat it until that is nothing.",
            Rotate.class,
            String[].class);

    public static final ApiCall<Secret, String> ROTATE_MASTER_KEY = new ApiCall<>(
            "POST cluster/master-key",
            "Makes all nodes encrypt their keyrings with this master key, and returns its id.",
            Secret.class,
            String.class);

    public static final ApiCall<ApiCall.None, Issued[]> CERTIFICATES = ApiCall.of(
            "GET client-certificates",
            "Lists the client certificates that the cluster has issued, and the revoked keys.",
            Issued[].class);

    public static final ApiCall<Signing, String> ISSUE = new ApiCall<>(
            "POST client-certificates",
            "Issues a client certificate that authenticates as a user.",
            Signing.class,
            String.class);

    public static final ApiCall<String, Boolean> REVOKE_CERTIFICATE = ApiCall.named(
            "POST client-certificates/{name}/revoke",
            "Makes all ports refuse new connections with the key of this fingerprint.",
            Boolean.class);

    private PkiApi() {}

    public record Rotate(
            @JsonPropertyDescription("Issue with the new CAs, and stop trusting the old ones.")
            boolean finish,

            @JsonPropertyDescription("Although applications have not been restarted.")
            boolean force) {}

    /** @param key the public one, in the encoding of X.509 */
    public record Signing(String user, Bytes key) {}

    /** @param user empty if the cluster has not issued it */
    public record Issued(String key, String user, long expiresMillis, boolean revoked) {}

    public record NewToken(long ttlSeconds) {}

    /** @param secret the last part of a join token, or a master key */
    public record Secret(String secret) {}

    /**
     * @param peer where the other nodes reach it
     * @param names for its certificate
     * @param nodeKey and {@code rootKey} are public keys in the encoding of X.509
     */
    public record Joiner(String secret, String id, String peer, List<String> names, Bytes nodeKey, Bytes rootKey) {}

    /** @param files for its folder of keys, by name */
    public record Admission(Map<String, String> files) {}
}
