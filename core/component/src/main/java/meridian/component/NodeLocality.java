package meridian.component;

/**
 * Which node this is, for components that stand beside those of other nodes.
 *
 * @param id its name
 * @param region where it stands
 * @param zone within that
 * @param host under which other nodes reach it
 */
public record NodeLocality(String id, String region, String zone, String host) {}
