package meridian.registry.catalog;

import meridian.base.Bytes;
import meridian.cluster.Site;

/** Identifies a node of the catalog. */
public record NodeRef(String datacenter, String name) {
    public static NodeRef of(Site site) {
        return new NodeRef(site.region(), site.node().name());
    }

    public Bytes key(Keyspace keyspace) {
        return keyspace.key(datacenter, Keyspace.fold(name));
    }
}
