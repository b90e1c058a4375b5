package meridian.registry.dns;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Network;
import meridian.component.PortSpec;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The section {@code registry.dns}. */
public record DnsConfig(
        String domain,
        Duration ttl,
        boolean onlyPassing,
        String user,
        List<Network> clients,
        int responsesPerSecond,
        List<Address> recursors,
        Geo geo) {
    public static final PortSpec PORT = PortSpec.auxiliary("dns", 8600);

    private static final Kind<String> DOMAIN = Kind.of("a domain name such as example.org", "example.org", text -> {
        if (text.length() > 200 || !text.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?")) {
            throw new IllegalArgumentException("not a domain name");
        }
        return text;
    });

    public static DnsConfig read(Fields fields) {
        return new DnsConfig(
                fields.value("domain", DOMAIN, "consul", "The domain of services, nodes and prepared queries."),
                fields.value("ttl", Kinds.PERIOD_OR_NONE, "0s", "The TTL of its records."),
                fields.value(
                        "only-passing",
                        Kinds.YES_OR_NO,
                        "false",
                        "Leaves out instances with a warning, not only critical ones."),
                fields.value(
                        "user", Kinds.TEXT, "dns", "With access control on, the domain has what this user may read."),
                fields.values(
                        "clients",
                        Kinds.NETWORK,
                        "127.0.0.0/8, 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, ::1, fc00::/7",
                        "The networks that may query the domain and use recursion. Other clients get only the public names."),
                fields.value(
                        "responses-per-second",
                        Kinds.COUNT,
                        "50",
                        "The rate limit of UDP responses to each /24 or /56 network of other clients."),
                fields.values(
                        "recursors",
                        Kinds.ADDRESS,
                        "DNS servers to forward queries for other domains to. Without any, those are refused."),
                fields.group("geo", Geo::read, "Public names that resolve to the nearest healthy region."));
    }

    public record Geo(
            List<PublicName> names,
            List<String> nameservers,
            Optional<Path> networks,
            Optional<Path> database,
            Map<String, String> countries,
            Map<String, String> continents) {
        static Geo read(Fields fields) {
            return new Geo(
                    fields.groups("names", PublicName::read, "The public names."),
                    fields.values(
                            "nameservers",
                            DOMAIN,
                            "The NS records of each public name, as its parent zone delegates it."),
                    fields.optional("networks", Kinds.FILE, "A CSV file with a network and a region on each line.")
                            .map(fields.folder()::resolve),
                    fields.optional(
                                    "database",
                                    Kinds.FILE,
                                    "An MMDB file with countries and continents, for clients that `networks` does not have.")
                            .map(fields.folder()::resolve),
                    fields.namedValues(
                            "countries", Kinds.NAME, "The region for each ISO country code of the database."),
                    fields.namedValues(
                            "continents", Kinds.NAME, "The region for each continent code, for the other countries."));
        }
    }

    public record PublicName(String name, String service, Duration ttl, int healthyMin, Map<String, Integer> weights) {
        static PublicName read(Fields fields) {
            return new PublicName(
                    fields.required("name", DOMAIN, "The name that clients resolve."),
                    fields.required("service", Kinds.TEXT, "The service whose addresses it has."),
                    fields.value("ttl", Kinds.PERIOD_OR_NONE, "30s", "The TTL of its records."),
                    fields.value("healthy-min", Kinds.COUNT, "1", "A region with fewer healthy instances fails over."),
                    fields.namedValues(
                            "weights",
                            Kinds.PERCENT,
                            "For each region, the percentage of its queries that it keeps, by default 100. The rest go to the next region."));
        }
    }
}
