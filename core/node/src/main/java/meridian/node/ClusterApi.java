package meridian.node;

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

    private ClusterApi() {}
}
