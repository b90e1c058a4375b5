package meridian.messaging.route;

import meridian.base.NodeId;

/** An entry of the {@link Router}. */
public sealed interface Subscription {
    Interest interest();

    /** A subscription of a client or a bridge on this node. */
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

    /** Selects whose messages a subscription takes. Other nodes know only those that take all. */
    enum Source {
        ALL,
        THIS_NODE,
        /**
         * Only the messages of other nodes reach a queue member that is leaving, since they may already be under way.
         */
        OTHER_NODES
    }

    /** The subscriptions of another node that have the same interest. */
    record Remote(Interest interest, Node node, int count) implements Subscription {}

    interface Node {
        int UNREACHABLE = Integer.MAX_VALUE;

        NodeId id();

        /** Returns 0 within this region, and the same number for all healthy nodes of another one. */
        int distance();
    }
}
