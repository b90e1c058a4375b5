package meridian.messaging.route;

import meridian.base.NodeId;

/** An entry of the {@link Router}. */
public sealed interface Subscription {
    Interest interest();

    /** Of a client or a bridge on this node. */
    non-sealed interface Local extends Subscription {
        /** It may be called once more after the subscription was removed. */
        void deliver(Message message);

        default boolean belongsTo(Object connection) {
            return false;
        }

        default Source source() {
            return Source.ALL;
        }
    }

    /** Whose messages a subscription takes. Other nodes know only those that take all. */
    enum Source {
        ALL,
        THIS_NODE,
        /** For a queue member that is leaving, while messages may still be under way to it. */
        OTHER_NODES
    }

    /** The subscriptions of another node that have the same interest. */
    record Remote(Interest interest, Node node, int count) implements Subscription {}

    interface Node {
        int UNREACHABLE = Integer.MAX_VALUE;

        NodeId id();

        /** 0 within this region; the same for all healthy nodes of another one. */
        int distance();
    }
}
