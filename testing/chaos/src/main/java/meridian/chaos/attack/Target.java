package meridian.chaos.attack;

import meridian.base.Address;
import meridian.chaos.NodeLayout;

/**
 * A node as attackers see it.
 *
 * @param gateway where {@code /admin/*} needs a login
 * @param pid of the node's process
 * @param guestToken the API token of the user {@link #GUEST}, who has no permissions
 */
public record Target(NodeLayout place, Address gateway, long pid, String guestToken) {
    public static final String GUEST = "guest";

    Address client() {
        return place.client();
    }

    Address metrics() {
        return place.metrics();
    }

    Address s3() {
        return place.port("files");
    }

    Address kafkaLogins() {
        return new Address(place.port("kafka").host(), place.port("kafka").port() + 1);
    }
}
