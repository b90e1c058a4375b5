package meridian.messaging.mesh;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.messaging.route.Interest;
import meridian.messaging.route.Router;
import meridian.messaging.route.Subject;
import meridian.messaging.route.Subscription;

/** The interests of one other node, in this node's router. */
final class RemoteInterests {
    private final Router router;
    private final Subscription.Node node;
    private final Map<Interest, Subscription.Remote> entries = new HashMap<>();

    /** They are removed at {@link #confirmAt} unless the node has announced them by then. */
    private final Set<Interest> provisional = new HashSet<>();

    private long confirmAt;
    private long version = -1;
    private boolean incomplete;

    RemoteInterests(Router router, Subscription.Node node) {
        this.router = router;
        this.node = node;
    }

    /** The interests of the last session apply until those of the new one have arrived. */
    void restart() {
        provisional.addAll(entries.keySet());
        confirmAt = 0;
        version = -1;
        incomplete = false;
    }

    void set(Interest interest, int count) {
        provisional.remove(interest);
        Optional.ofNullable(entries.remove(interest)).ifPresent(router::remove);
        if (count > 0 && router.hasRoom(interest, false)) {
            router.add(entries.computeIfAbsent(interest, _ -> new Subscription.Remote(interest, node, count)));
        } else if (count > 0) {
            incomplete = true;
        }
    }

    /** A request that came through a relay may have overtaken the subscription for its reply. */
    void expectReply(Subject reply, long versionOfRequest) {
        Interest interest = new Interest(reply, "", "");
        if (versionOfRequest > version
                && reply.isValidPattern()
                && !entries.containsKey(interest)
                && router.hasRoom(interest, true)) {
            set(interest, 1);
            provisional.add(interest);
            confirmAt = Math.max(confirmAt, versionOfRequest);
        }
    }

    void synced(long newVersion) {
        version = newVersion;
        if (version >= confirmAt && !provisional.isEmpty()) {
            List.copyOf(provisional).forEach(each -> set(each, 0));
        }
    }

    void clear() {
        restart();
        List.copyOf(provisional).forEach(each -> set(each, 0));
    }

    boolean isSynced() {
        return version >= 0;
    }

    /** Whether some did not fit into the memory. */
    boolean isIncomplete() {
        return incomplete;
    }
}
