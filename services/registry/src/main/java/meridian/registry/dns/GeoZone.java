package meridian.registry.dns;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import meridian.registry.catalog.ServiceEntry;
import meridian.registry.dns.Answer.Item;
import meridian.registry.dns.DnsConfig.PublicName;
import meridian.registry.lookup.Lookups;
import meridian.registry.lookup.Registry;
import meridian.registry.lookup.Topology;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** The public names. Each is a zone of its own, with the addresses of the client's nearest healthy region. */
final class GeoZone {
    /** Keeps a response small, and within one datagram. */
    private static final int ADDRESSES_MAX = 8;

    private static final int PERCENT = 100;

    private final Registry registry;
    private final ClientLocator locator;
    private final Map<Name, PublicName> names = new HashMap<>();
    private final List<Name> nameservers;

    GeoZone(Registry registry, DnsConfig.Geo config, ClientLocator locator) {
        this.registry = registry;
        this.locator = locator;
        this.nameservers = config.nameservers().stream()
                .map(each -> Answer.name(each, Name.root).orElseThrow())
                .toList();
        config.names()
                .forEach(each -> names.put(Answer.name(each.name(), Name.root).orElseThrow(), each));
    }

    /** Empty if the name is not public. */
    Optional<Answer> answer(Record question, InetAddress client) {
        Name zone = question.getName();
        return Optional.ofNullable(names.get(zone)).map(name -> {
            long ttl = name.ttl().toSeconds();
            Record soa = Answer.soa(zone, nameservers.isEmpty() ? zone : nameservers.getFirst(), ttl);
            return new Answer(
                    Rcode.NOERROR,
                    switch (question.getType()) {
                        case Type.SOA -> Stream.of(new Item(soa));
                        case Type.NS ->
                            nameservers.stream().map(each -> new Item(new NSRecord(zone, DClass.IN, ttl, each)));
                        case Type.A, Type.AAAA, Type.ANY ->
                            Answer.addresses(
                                            question,
                                            ttl,
                                            registry.lookups()
                                                    .rotated(choose(name, client))
                                                    .flatMap(GeoZone::publicAddresses))
                                    .limit(ADDRESSES_MAX);
                        default -> Stream.empty();
                    },
                    soa);
        });
    }

    /** If no region qualifies, any healthy instance is better than none, and then any instance: the checks may be at fault. */
    private List<ServiceEntry> choose(PublicName name, InetAddress client) {
        Topology topology = registry.topology();
        List<String> regions = topology.regionsNear(locator.regionOf(client)
                .flatMap(topology::region)
                .orElse(topology.self().datacenter()));
        Function<String, Lookups.Service> service = region -> registry.lookups().service(name.service(), region);
        ToIntFunction<String> weight = region -> name.weights().getOrDefault(region, PERCENT);
        List<String> healthy = regions.stream()
                .filter(region -> weight.applyAsInt(region) > 0
                        && service.apply(region).healthy().size() >= name.healthyMin())
                .toList();
        Stream<String> drawn = healthy.stream()
                .filter(region ->
                        registry.node().environment().randomness().nextInt(PERCENT) < weight.applyAsInt(region));
        return Stream.concat(
                        Stream.of(drawn, healthy.stream(), regions.stream())
                                .flatMap(each -> each)
                                .map(service)
                                .map(Lookups.Service::healthy),
                        regions.stream().map(service).map(Lookups.Service::all))
                .filter(entries -> !entries.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static Stream<String> publicAddresses(ServiceEntry entry) {
        List<String> tagged = entry.instance().row().taggedAddresses().entrySet().stream()
                .filter(each -> each.getKey().startsWith("wan"))
                .map(each -> each.getValue().host())
                .toList();
        return tagged.isEmpty() ? Stream.of(entry.address()) : tagged.stream();
    }
}
