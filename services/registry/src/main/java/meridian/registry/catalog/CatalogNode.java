package meridian.registry.catalog;

import java.util.List;
import java.util.Map;
import meridian.base.Bytes;

/**
 * A machine with instances.
 *
 * @param agent whether it is or was a member of the cluster; otherwise it is an external node
 */
public record CatalogNode(
        NodeRef ref,
        String id,
        String address,
        Map<String, String> taggedAddresses,
        Map<String, String> meta,
        boolean agent)
        implements Row {
    @Override
    public Bytes primaryKey() {
        return ref.key(Keyspace.NODE);
    }

    @Override
    public List<Bytes> secondaryKeys() {
        return IpAddresses.parse(address).map(IpAddresses::key).stream().toList();
    }
}
