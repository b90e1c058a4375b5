package meridian.edge.route;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The hosts that a route matches.
 *
 * @param name lowercase; for a wildcard, the suffix including its leading dot
 * @param open whether it is a wildcard; with an empty name it matches any host
 */
record HostPattern(String name, boolean open) {
    static final HostPattern ANY = new HostPattern("", true);

    private static final Pattern HOST = Pattern.compile("(\\*\\.)?[a-z0-9_-]+(\\.[a-z0-9_-]++)*+|\\[[0-9a-f:.]+]");

    static HostPattern parse(String text) {
        String host = text.toLowerCase(Locale.ROOT);
        if (host.equals("*")) {
            return ANY;
        }
        if (!HOST.matcher(host).matches()) {
            throw new IllegalArgumentException("host '" + text
                    + "' is not like example.org, *.example.org or *: write one of these, without a port");
        }
        return host.startsWith("*") ? new HostPattern(host.substring(1), true) : new HostPattern(host, false);
    }

    boolean takes(String host) {
        return open ? host.endsWith(name) && (name.isEmpty() || host.length() > name.length()) : host.equals(name);
    }

    @Override
    public String toString() {
        return open ? "*" + name : name;
    }
}
