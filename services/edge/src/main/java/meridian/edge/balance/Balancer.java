package meridian.edge.balance;

/** Load balancer over a fixed set of endpoints; it is replaced when they change. */
public interface Balancer {
    /**
     * Chooses the endpoint for a request. All event loops call it concurrently, and it never blocks.
     *
     * @param hash the hash of the request's configured key, which only some balancers use
     */
    Endpoint choose(int hash);
}
