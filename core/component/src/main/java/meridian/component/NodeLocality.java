package meridian.component;

/**
 * This node's identity and location, for distributed components.
 *
 * @param cluster the name of its cluster
 * @param id its name
 * @param region its region
 * @param zone its zone within the region
 * @param host the host at which other nodes reach it
 */
public record NodeLocality(String cluster, String id, String region, String zone, String host) {}
