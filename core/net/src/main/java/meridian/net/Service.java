package meridian.net;

/** A kind of request. The number goes over the wire: it must be unique in a cluster and never change its meaning. */
public record Service(int number, String name, Lane lane) {
    /** The numbers below this one belong to Raft and its groups. */
    private static final int FIRST_NAMED = 1 << 29;

    /** Returns a service whose number follows from its name. Only Raft has numbers of its own. */
    public static Service named(String name, Lane lane) {
        return new Service(FIRST_NAMED + Math.floorMod(name.hashCode(), FIRST_NAMED), name, lane);
    }

    /** The connection queue that a request and its reply use. */
    public enum Lane {
        /**
         * Small, high-priority messages (heartbeats, votes, read indexes): overtake bulk between any two of its frames.
         */
        URGENT,
        BULK
    }
}
