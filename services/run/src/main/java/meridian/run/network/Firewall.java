package meridian.run.network;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import meridian.base.Address;

/**
 * The rules of nftables in the network of one instance. They say what it may reach, and where its connections to the private
 * network really lead.
 *
 * @param host the instance's address
 * @param redirects for each address, the port of the machine's loopback address that takes its place
 */
record Firewall(String host, Map<Address, Integer> redirects, Surroundings surroundings) {
    /** Slirp4netns turns a connection to this address into one to the machine's 127.0.0.1. */
    private static final String MACHINE = "240.0.0.2";

    private static final String NAME_SERVER = "240.0.0.3";

    /** All connections seem to come from it. By default, servers trust the headers of a proxy only from such a private address. */
    private static final String CLIENT = "10.0.2.2";

    /** Returns the input for {@code nft -f}, which replaces the earlier rules at once. */
    String text() {
        return """
                table ip meridian
                flush table ip meridian
                table ip meridian {
                chain destinations { type nat hook output priority -100;
                %s
                }
                chain sources { type nat hook postrouting priority 100;
                oifname "eth0" ip saddr 127.0.0.0/8 snat to %s
                }
                chain clients { type nat hook input priority 100;
                iifname "eth0" snat to %s
                }
                chain outgoing { type filter hook output priority 0;
                %s
                }
                }
                """.formatted(String.join("\n", translations()), host, CLIENT, String.join("\n", filters()));
    }

    private List<String> translations() {
        List<String> rules = new ArrayList<>();
        for (Address address : sorted(redirects.keySet())) {
            rules.add("%s ct mark set 1 dnat to %s:%d".formatted(matching(address), MACHINE, redirects.get(address)));
        }
        return rules;
    }

    private List<String> filters() {
        List<String> rules = new ArrayList<>(
                List.of("ct state established,related accept", "ct mark 1 accept", "oifname \"lo\" accept"));
        rules.add(matching(new Address(NAME_SERVER, 53)) + " accept");
        sorted(surroundings.open()).forEach(address -> rules.add(matching(address) + " accept"));
        Set<String> nodes = new TreeSet<>(surroundings.nodes());
        for (String node : nodes) {
            rules.add("ip daddr %s tcp dport %d-%d accept"
                    .formatted(node, surroundings.firstPort(), surroundings.lastPort()));
        }
        List<String> closed = new ArrayList<>(nodes);
        Surroundings.CLOSED.forEach(network -> closed.add(network.toString()));
        for (String addresses : closed) {
            rules.add("ip daddr " + addresses + " meta l4proto tcp reject with tcp reset");
            rules.add("ip daddr " + addresses + " reject");
        }
        return rules;
    }

    private static String matching(Address address) {
        return "ip daddr %s meta l4proto { tcp, udp } th dport %d".formatted(address.host(), address.port());
    }

    private static List<Address> sorted(Set<Address> addresses) {
        return addresses.stream()
                .sorted(Comparator.comparing(Address::host).thenComparingInt(Address::port))
                .toList();
    }
}
