package meridian.registry.catalog;

import meridian.base.Bytes;

/** Identifies an instance or a check. As in Consul, its ID is unique only within its node. */
public record Ref(NodeRef node, String id) {
    public Bytes key(Keyspace keyspace) {
        return keyspace.key(node.datacenter(), Keyspace.fold(node.name()), id);
    }

    public Ref sibling(String otherId) {
        return new Ref(node, otherId);
    }
}
