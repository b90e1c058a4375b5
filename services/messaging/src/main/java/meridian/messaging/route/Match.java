package meridian.messaging.route;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.base.NodeId;

/** The subscriptions that match a subject. */
final class Match {
    final List<Subscription.Local> plain = new ArrayList<>();
    final List<Subscription.Local> recorders = new ArrayList<>();
    final Map<NodeId, Delivery> nodes = new HashMap<>();
    final Map<String, Group> groups = new HashMap<>();
    final Map<String, Subscription.Local> leaving = new HashMap<>();

    /** The nearest members of a queue group. */
    static final class Group {
        final List<Subscription.Local> local = new ArrayList<>();
        private final List<Subscription.Remote> remote = new ArrayList<>();
        private int remoteCount;
        private int distance = Subscription.Node.UNREACHABLE;

        private void add(Subscription member, int memberDistance) {
            if (memberDistance < distance) {
                distance = memberDistance;
                remote.clear();
                remoteCount = 0;
            }
            if (member instanceof Subscription.Local own) {
                local.add(own);
            } else if (member instanceof Subscription.Remote other && memberDistance == distance) {
                remote.add(other);
                remoteCount += other.count();
            }
        }

        /** Each member is equally likely. */
        Subscription pick(long random) {
            int index = Math.floorMod(random, local.size() + remoteCount);
            for (Subscription.Remote each : remote) {
                index -= each.count();
                if (index < 0) {
                    return each;
                }
            }
            return local.get(index);
        }
    }

    void add(Subscription found) {
        int distance =
                found instanceof Subscription.Remote remote ? remote.node().distance() : 0;
        if (distance == Subscription.Node.UNREACHABLE) {
            return;
        }
        if (found instanceof Subscription.Local local && local.source() == Subscription.Source.OTHER_NODES) {
            leaving.put(found.interest().queue(), local);
            return;
        }
        if (!found.interest().queue().isEmpty()) {
            groups.computeIfAbsent(found.interest().queue(), _ -> new Group()).add(found, distance);
            return;
        }
        switch (found) {
            case Subscription.Local local ->
                (local.source() == Subscription.Source.THIS_NODE ? recorders : plain).add(local);
            case Subscription.Remote remote ->
                nodes.computeIfAbsent(remote.node().id(), id -> new Delivery(id, true, List.of()));
        }
    }

    boolean isEmpty() {
        return plain.isEmpty() && recorders.isEmpty() && nodes.isEmpty() && groups.isEmpty();
    }
}
