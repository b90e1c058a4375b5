package meridian.edge.quota;

/** Factory of rate limit state: local, or shared with other nodes. */
@FunctionalInterface
public interface Quotas {
    /**
     * @param name equal for limits that are shared
     * @param clientsMax how many clients are tracked; further clients still never exceed the rate
     */
    Quota open(String name, Rate rate, int clientsMax);
}
