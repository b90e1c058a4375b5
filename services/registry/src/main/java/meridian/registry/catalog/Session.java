package meridian.registry.catalog;

import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;

/**
 * The holder of locks. It is invalidated when its TTL expires or one of its checks fails.
 *
 * @param owner the user who created it
 * @param deletesKeys whether its keys are then deleted instead of released
 * @param ttl as the client wrote it; empty for none
 */
public record Session(
        NodeRef node,
        String id,
        String name,
        String owner,
        long lockDelayMillis,
        boolean deletesKeys,
        String ttl,
        List<String> nodeChecks,
        List<String> serviceChecks)
        implements Row {

    public Stream<Ref> checks() {
        return Stream.concat(nodeChecks.stream(), serviceChecks.stream()).map(check -> new Ref(node, check));
    }

    @Override
    public Bytes primaryKey() {
        return Keyspace.SESSION.key(node.datacenter(), id);
    }
}
