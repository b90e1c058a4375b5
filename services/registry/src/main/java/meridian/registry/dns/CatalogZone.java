package meridian.registry.dns;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.GoDuration;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.IpAddresses;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.ServiceEntry;
import meridian.registry.catalog.Stored;
import meridian.registry.dns.Answer.Item;
import meridian.registry.lookup.Registry;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/** The names of services, nodes and prepared queries, as Consul has them, and the reverse lookup of their addresses. */
final class CatalogZone {
    private static final Set<String> KINDS = Set.of("service", "node", "query", "addr", "_tcp");
    private static final int NAMESERVERS_MAX = 3;

    /** Metadata with this prefix is published without its key. */
    private static final String VERBATIM = "rfc1035-";

    private static final int TEXT_BYTES_MAX = 255;

    private final Registry registry;
    private final DnsConfig config;
    private final Name domain;
    private final Record soa;
    private final long ttl;

    CatalogZone(Registry registry, DnsConfig config) {
        this.registry = registry;
        this.config = config;
        this.domain = Answer.name(config.domain(), Name.root).orElseThrow();
        this.ttl = config.ttl().toSeconds();
        this.soa = Answer.soa(domain, Answer.name("ns", domain).orElseThrow(), ttl);
    }

    /** Empty if the name is not in this zone. */
    Optional<Answer> answer(Record question) {
        if (!question.getName().subdomain(domain)) {
            return question.getType() == Type.PTR
                    ? reverse(question).map(item -> found(Stream.of(item)))
                    : Optional.empty();
        }
        List<String> labels = IntStream.range(0, question.getName().labels() - domain.labels())
                .mapToObj(i -> Keyspace.fold(question.getName().getLabelString(i)))
                .toList();
        return Optional.of((labels.isEmpty() ? Optional.of(apex(question)) : below(question, labels))
                .map(this::found)
                .orElseGet(() -> new Answer(Rcode.NXDOMAIN, Stream.empty(), soa)));
    }

    private Answer found(Stream<Item> items) {
        return new Answer(Rcode.NOERROR, items, soa);
    }

    private Permissions permissions() {
        return Permissions.of(
                new Caller.Certified(config.user()), registry.node().access());
    }

    /** {@code NAME.KIND[.DATACENTER]}. Resolvers that minimize their queries ask for the shorter names too, so those exist. */
    private Optional<Stream<Item>> below(Record question, List<String> labels) {
        boolean isLocal = KINDS.contains(labels.getLast());
        int kind = labels.size() - (isLocal ? 1 : 2);
        return (isLocal
                        ? Optional.of(registry.topology().self().datacenter())
                        : registry.topology().region(labels.getLast()))
                .flatMap(datacenter -> {
                    if (kind < 0 || (kind == 0 && KINDS.contains(labels.getFirst()))) {
                        return Optional.of(Stream.empty());
                    }
                    List<String> name = labels.subList(0, kind);
                    return switch (labels.get(kind)) {
                        case "service" -> service(question, name, datacenter);
                        case "_tcp" -> service(question, labels.subList(0, kind + 1), datacenter);
                        case "query" ->
                            query(
                                    question,
                                    isRfc2782(name) ? name.getFirst().substring(1) : String.join(".", name),
                                    datacenter);
                        case "node" ->
                            readable(new NodeRef(datacenter, String.join(".", name)))
                                    .map(node -> node(question, node));
                        case "addr" -> encodedAddress(question, String.join(".", name));
                        default -> Optional.empty();
                    };
                });
    }

    private static boolean isRfc2782(List<String> labels) {
        return labels.size() == 2 && labels.stream().allMatch(label -> label.startsWith("_"));
    }

    /** {@code [TAG.]NAME} or {@code _NAME._TAG}, where the tag {@code tcp} stands for any. */
    private Optional<Stream<Item>> service(Record question, List<String> labels, String datacenter) {
        String name = isRfc2782(labels) ? labels.getFirst().substring(1) : labels.getLast();
        String tag = isRfc2782(labels)
                ? labels.getLast().replaceFirst("^_(tcp$)?", "")
                : String.join(".", labels.subList(0, labels.size() - 1));
        List<ServiceEntry> healthy = permissions().canReadService(name)
                ? registry.lookups().service(name, datacenter).healthy()
                : List.of();
        List<ServiceEntry> entries = tag.isEmpty() && !config.onlyPassing()
                ? healthy
                : healthy.stream()
                        .filter(entry ->
                                (tag.isEmpty() || entry.instance().row().hasTag(tag))
                                        && (!config.onlyPassing() || entry.health() == Health.PASSING))
                        .toList();
        return instances(question, ttl, registry.lookups().rotated(entries).toList());
    }

    private Optional<Stream<Item>> query(Record question, String name, String datacenter) {
        return registry.lookups()
                .query(name)
                .map(Stored::row)
                .filter(query -> permissions().canReadService(query.service()))
                .flatMap(query -> instances(
                        question,
                        query.dnsTtl().isEmpty()
                                ? ttl
                                : GoDuration.parse(query.dnsTtl()).toSeconds(),
                        registry.lookups()
                                .execute(query, datacenter, query.near())
                                .entries()));
    }

    private Optional<Stream<Item>> instances(Record question, long seconds, List<ServiceEntry> entries) {
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        switch (question.getType()) {
                            case Type.SRV ->
                                entries.stream().flatMap(entry -> srv(question.getName(), seconds, entry).stream());
                            case Type.TXT ->
                                entries.stream()
                                        .map(entry -> entry.node().row())
                                        .distinct()
                                        .flatMap(node -> texts(question.getName(), node));
                            default ->
                                hosts(question, seconds, () -> entries.stream().map(ServiceEntry::address));
                        });
    }

    /** A CNAME excludes all other records, so a host name is only returned if there is no IP address. */
    private static Stream<Item> hosts(Record question, long seconds, Supplier<Stream<String>> hosts) {
        return hosts.get().anyMatch(host -> IpAddresses.parse(host).isPresent())
                ? Answer.addresses(question, seconds, hosts.get())
                : hosts.get()
                        .flatMap(host -> Answer.name(host, Name.root).stream())
                        .limit(1)
                        .map(target -> new Item(new CNAMERecord(question.getName(), DClass.IN, seconds, target)));
    }

    private Optional<Item> srv(Name name, long seconds, ServiceEntry entry) {
        CatalogNode node = entry.node().row();
        Optional<InetAddress> ip = IpAddresses.parse(entry.address());
        Optional<Name> host = ip.isEmpty()
                ? Answer.name(entry.address(), Name.root)
                : entry.address().equals(node.address())
                        ? nameOf(node)
                        : nameOf(HexFormat.of().formatHex(ip.get().getAddress()), "addr", node.ref());
        return host.map(target -> new Item(
                new SRVRecord(
                        name,
                        DClass.IN,
                        seconds,
                        1,
                        entry.weight(),
                        entry.instance().row().port(),
                        target),
                Answer.address(target, seconds, entry.address()).stream().toList()));
    }

    private Optional<Stream<Item>> encodedAddress(Record question, String hex) {
        return Optional.of(hex)
                .filter(each -> each.matches("\\p{XDigit}{8}|\\p{XDigit}{32}"))
                .map(each -> Answer.addresses(
                        question,
                        ttl,
                        Stream.of(NetUtil.bytesToIpAddress(HexFormat.of().parseHex(each)))));
    }

    private Optional<CatalogNode> readable(NodeRef ref) {
        Catalog catalog = registry.replica().catalog();
        return catalog.node(ref).map(Stored::row).filter(node -> permissions().canRead(node, catalog));
    }

    private Stream<Item> node(Record question, CatalogNode node) {
        return question.getType() == Type.TXT
                ? texts(question.getName(), node)
                : hosts(question, ttl, () -> Stream.of(node.address()));
    }

    private Stream<Item> texts(Name name, CatalogNode node) {
        return node.meta().entrySet().stream()
                .map(each ->
                        Bytes.utf8((each.getKey().startsWith(VERBATIM) ? "" : each.getKey() + "=") + each.getValue()))
                .map(text -> {
                    DNSOutput strings = new DNSOutput();
                    for (int at = 0; at == 0 || at < text.length(); at += TEXT_BYTES_MAX) {
                        strings.writeCountedString(
                                Arrays.copyOfRange(text.array(), at, Math.min(text.length(), at + TEXT_BYTES_MAX)));
                    }
                    return new Item(Record.newRecord(name, Type.TXT, DClass.IN, ttl, strings.toByteArray()));
                });
    }

    private Stream<Item> apex(Record question) {
        if (question.getType() != Type.NS) {
            return Stream.of(new Item(soa)).filter(_ -> Answer.asksFor(question, Type.SOA));
        }
        // Names without a datacenter mean something else in other regions.
        return registry.topology().members().stream()
                .filter(member -> member.isAlive()
                        && member.site()
                                .region()
                                .equals(registry.topology().self().datacenter()))
                .flatMap(member -> readable(NodeRef.of(member.site())).stream())
                .limit(NAMESERVERS_MAX)
                .flatMap(node -> nameOf(node)
                        .map(name -> new Item(
                                new NSRecord(question.getName(), DClass.IN, ttl, name),
                                Answer.address(name, ttl, node.address()).stream()
                                        .toList()))
                        .stream());
    }

    private Optional<Item> reverse(Record question) {
        Bytes key;
        try {
            key = IpAddresses.key(ReverseMap.fromName(question.getName()));
        } catch (UnknownHostException | IllegalArgumentException _) {
            return Optional.empty();
        }
        Catalog catalog = registry.replica().catalog();
        Permissions permissions = permissions();
        return catalog.rows(CatalogNode.class, key)
                .filter(node -> permissions.canRead(node, catalog))
                .findFirst()
                .flatMap(this::nameOf)
                .or(() -> catalog.rows(Instance.class, key)
                        .filter(each -> permissions.canRead(each, catalog))
                        .findFirst()
                        .flatMap(each ->
                                nameOf(each.service(), "service", each.ref().node())))
                .map(name -> new Item(new PTRRecord(question.getName(), DClass.IN, ttl, name)));
    }

    private Optional<Name> nameOf(CatalogNode node) {
        return nameOf(node.ref().name(), "node", node.ref());
    }

    private Optional<Name> nameOf(String name, String kind, NodeRef at) {
        return Answer.name(name + "." + kind + "." + at.datacenter(), domain);
    }
}
