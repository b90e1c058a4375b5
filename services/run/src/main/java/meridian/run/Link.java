package meridian.run;

import java.util.List;
import java.util.Map;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * A host name at which a process reaches one of its application's resources, as if that were a container beside it. It is
 * stored as JSON.
 *
 * @param alias the name that the process has for the database; empty for none
 * @param database empty for the cache
 */
public record Link(String host, String alias, String database) {
    public static final String KEY = "links";

    /** The values are paths in the application file. */
    public static final String RESOURCE_SYNTAX = "cache|databases\\.[a-z][a-z0-9_-]{0,39}";

    private static final String NAME_SYNTAX = "(?!localhost(/|$))[A-Za-z][\\w.-]{0,62}(/[\\w.-]{1,63})?";
    private static final int LINKS_MAX = 8;
    private static final int POSTGRES_PORT = 5432;
    private static final int REDIS_PORT = 6379;

    /** @param resource matches {@link #RESOURCE_SYNTAX} */
    public static Link of(String name, String resource) {
        String[] parts = name.split("/", 2);
        return new Link(parts[0], parts.length > 1 ? parts[1] : "", resource.replaceFirst("^(cache|databases\\.)", ""));
    }

    public static boolean isName(String name) {
        return name.matches(NAME_SYNTAX);
    }

    static List<Link> read(Fields fields) {
        Map<String, String> declared = fields.namedValues(
                KEY,
                Kinds.matching(RESOURCE_SYNTAX, "databases.NAME or cache", "cache"),
                "Host names at which it reaches a database or the cache, without TLS and with any password.");
        fields.check(declared.size() <= LINKS_MAX, KEY, "links has more than " + LINKS_MAX + " entries");
        declared.forEach((name, resource) -> fields.check(
                isName(name) && !(name.contains("/") && resource.equals("cache")),
                KEY,
                "links: " + name + " is not a host name, or HOST/DATABASE for a database"));
        List<Link> links = declared.entrySet().stream()
                .map(each -> of(each.getKey(), each.getValue()))
                .toList();
        fields.check(links.stream().map(Link::host).distinct().count() == links.size(), KEY, "links has a host twice");
        return links;
    }

    public boolean leadsToCache() {
        return database.isEmpty();
    }

    /** Returns the name of the component that serves it. */
    public String component() {
        return leadsToCache() ? "cache" : "postgres";
    }

    public int port() {
        return leadsToCache() ? REDIS_PORT : POSTGRES_PORT;
    }
}
