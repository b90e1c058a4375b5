package meridian.component;

/**
 * This node's identity and location, for distributed components.
 *
 * @param id its name
 * @param region its region
 * @param zone its zone within the region
 * @param host the host at which other nodes reach it
 */
public record NodeLocality(String id, String region, String zone, String host) {}
