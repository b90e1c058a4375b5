package meridian.registry.catalog;

import java.util.Locale;
import meridian.base.Bytes;

/** The tables and secondary indexes of the catalog. Each part of a key ends with NUL, so fewer parts are a prefix. */
public enum Keyspace {
    /** Datacenter, node. */
    NODE,
    /** Datacenter, node, service ID. */
    INSTANCE,
    /** Datacenter, node, check ID. */
    CHECK,
    /** Datacenter, key. */
    KV,
    KV_VALUE,
    LOCK_DELAY,
    /** Datacenter, session ID. */
    SESSION,
    QUERY,
    /** Datacenter, number. */
    EVENT,
    /** Instances by service name and datacenter. */
    BY_SERVICE,
    /** Instances and checks by datacenter and ID. */
    BY_ID,
    /** Nodes and instances by IP address. */
    BY_ADDRESS,
    /** Checks by datacenter, node and service ID. */
    BY_INSTANCE,
    /** Checks by status. */
    BY_STATUS,
    /** Locked keys by session ID. */
    BY_SESSION,
    /** Prepared queries by name. */
    BY_NAME;

    public Bytes key(String... parts) {
        return parts.length == 0 ? prefix("") : prefix(String.join("\0", parts) + "\0");
    }

    /** Matches keys whose part after the given ones only begins with the last. */
    public Bytes prefix(String... parts) {
        return Bytes.utf8(name() + "\0" + String.join("\0", parts));
    }

    /** Names of services, nodes and queries are case-insensitive, as in DNS. */
    public static String fold(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
