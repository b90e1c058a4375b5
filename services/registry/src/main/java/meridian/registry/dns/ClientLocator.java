package meridian.registry.dns;

import com.maxmind.db.Reader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Network;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the region of a client's address: by the longest prefix in a table, or by its country in an MMDB file. */
public final class ClientLocator {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLocator.class);

    private final DnsConfig.Geo config;
    private final Map<Network, String> networks;
    private final List<Integer> prefixLengths;
    private final Optional<Reader> database;

    /** @throws Refusal if a file is not usable */
    public ClientLocator(DnsConfig.Geo config, Disk disk) {
        this.config = config;
        this.networks = config.networks()
                .map(file -> Refusal.unlessReadable("registry.dns.geo.networks", file, disk, ClientLocator::parse))
                .orElse(Map.of());
        this.prefixLengths = networks.keySet().stream()
                .map(Network::bits)
                .distinct()
                .sorted(Comparator.reverseOrder())
                .toList();
        this.database = config.database()
                .map(file -> Refusal.unlessReadable("registry.dns.geo.database", file, disk, ClientLocator::open));
    }

    private static Map<Network, String> parse(byte[] csv) {
        Map<Network, String> table = new HashMap<>();
        Bytes.wrap(csv)
                .toUtf8()
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#") && !line.startsWith("network,"))
                .forEach(line -> {
                    String[] fields = line.split(",", -1);
                    if (fields.length < 2) {
                        throw new IllegalArgumentException("expected NETWORK,REGION but found: " + line);
                    }
                    Network network = Network.parse(fields[0].strip());
                    table.put(networkOf(network.first(), network.bits()), fields[1].strip());
                });
        return table;
    }

    private static Reader open(byte[] content) {
        try {
            return new Reader(new ByteArrayInputStream(content));
        } catch (IOException e) {
            throw new IllegalArgumentException("not an MMDB file", e);
        }
    }

    static Network networkOf(InetAddress address, int bits) {
        return new Network(org.xbill.DNS.Address.truncate(address, bits), bits);
    }

    Optional<String> regionOf(InetAddress client) {
        return prefixLengths.stream()
                .filter(bits -> bits <= client.getAddress().length * Byte.SIZE)
                .flatMap(bits -> Stream.ofNullable(networks.get(networkOf(client, bits))))
                .findFirst()
                .or(() -> database.flatMap(reader -> locate(reader, client)));
    }

    private Optional<String> locate(Reader reader, InetAddress client) {
        try {
            Map<?, ?> found = reader.get(client, Map.class);
            return code(found, "country", "iso_code")
                    .map(config.countries()::get)
                    .or(() -> code(found, "continent", "code").map(config.continents()::get));
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to locate {}", client, e);
            return Optional.empty();
        }
    }

    private static Optional<String> code(@Nullable Map<?, ?> found, String section, String field) {
        return found != null
                        && found.get(section) instanceof Map<?, ?> values
                        && values.get(field) instanceof String code
                ? Optional.of(code)
                : Optional.empty();
    }
}
