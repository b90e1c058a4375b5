package meridian.node;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import meridian.command.ApiCall;

/** The endpoints for the cluster as a whole. */
public final class ClusterApi {
    public static final ApiCall<String, String[]> DRAIN = ApiCall.named(
            "POST members/{name}/drain",
            "Makes a member hand over its replicas, and returns what is pending. Repeat it until nothing is.",
            String[].class);

    public static final ApiCall<ApiCall.None, Long> FINISH_UPGRADE = ApiCall.of(
            "POST cluster/finish-upgrade",
            "Raises the feature level to this node's, which prevents a downgrade, and returns it.",
            Long.class);

    public static final ApiCall<Moved, MemberAddress> UPDATE_MEMBER = new ApiCall<>(
            "POST members/{name}/address",
            "Makes this node look for a member at another address too. It needs no leader. The member itself then has the address stored.",
            Moved.class,
            MemberAddress.class);

    public static final ApiCall<ApiCall.None, Recovery> RECOVERY = ApiCall.of(
            "GET cluster/recovery",
            "Says what may be lost if the cluster continues with only this node, or how far that has come. It needs no leader.",
            Recovery.class);

    public static final ApiCall<String, Boolean> RECOVER = ApiCall.named(
            "POST members/{name}/recover",
            "Begins to continue with only this node, which must have that name. It cannot be undone.",
            Boolean.class);

    private ClusterApi() {}

    public record Moved(
            String name,

            @JsonPropertyDescription("Its peer address, as HOST:PORT.")
            String peer) {}

    /** @param stored its peer address, as far as this node knows */
    public record MemberAddress(String stored, boolean connected, boolean hasLeader) {}

    /**
     * @param others the members that would be removed
     * @param obstacle why the cluster must not continue from this node; empty if it may
     * @param pending what is not available yet, while it does
     */
    public record Recovery(
            String node, List<String> others, List<String> losses, String obstacle, List<String> pending) {}
}
