package meridian.edge.balance;

/** Load balancer over a fixed set of endpoints; it is replaced when they change. */
public interface Balancer {
    /**
     * Called concurrently by all event loops; never blocks.
     *
     * @param hash of the request's configured hash key; only some balancers use it
     */
    Endpoint choose(int hash);
}
