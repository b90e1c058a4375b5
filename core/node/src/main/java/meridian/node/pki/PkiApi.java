package meridian.node.pki;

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
            "Returns the certificate of the nodes' CA. Compare its fingerprint before you trust it.",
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

    private PkiApi() {}

    public record NewToken(long ttlSeconds) {}

    /** @param secret the last part of a join token */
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
