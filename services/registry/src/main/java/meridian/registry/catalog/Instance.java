package meridian.registry.catalog;

import io.netty.util.AsciiString;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;

/**
 * An instance of a service.
 *
 * @param address empty for the address of its node
 * @param builtIn whether it is one of Meridian's own endpoints
 */
public record Instance(
        Ref ref,
        String service,
        String address,
        int port,
        List<String> tags,
        Map<String, String> meta,
        Map<String, Address> taggedAddresses,
        Weights weights,
        boolean tagOverride,
        boolean builtIn)
        implements Row {

    /** By the instance's health. */
    public record Weights(int passing, int warning) {
        public static final Weights DEFAULT = new Weights(1, 1);
    }

    public Instance withAddress(String other) {
        return new Instance(ref, service, other, port, tags, meta, taggedAddresses, weights, tagOverride, builtIn);
    }

    public boolean hasTag(String tag) {
        return tags.stream().anyMatch(each -> AsciiString.contentEqualsIgnoreCase(each, tag));
    }

    @Override
    public Bytes primaryKey() {
        return ref.key(Keyspace.INSTANCE);
    }

    @Override
    public List<Bytes> secondaryKeys() {
        String datacenter = ref.node().datacenter();
        return Stream.concat(
                        Stream.of(serviceKey(service, datacenter), Keyspace.BY_ID.key(datacenter, ref.id())),
                        IpAddresses.parse(address).map(IpAddresses::key).stream())
                .toList();
    }

    public static Bytes serviceKey(String service, String datacenter) {
        return Keyspace.BY_SERVICE.key(Keyspace.fold(service), datacenter);
    }

    /** For all datacenters. */
    public static Bytes serviceKey(String service) {
        return Keyspace.BY_SERVICE.key(Keyspace.fold(service));
    }
}
