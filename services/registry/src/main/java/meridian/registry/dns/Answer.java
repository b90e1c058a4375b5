package meridian.registry.dns;

import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.registry.catalog.IpAddresses;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/**
 * A zone's answer to one question.
 *
 * @param items lazy, since only some may fit into the response
 * @param soa for the authority section if there are no items
 */
record Answer(int rcode, Stream<Item> items, Record soa) {
    private static final Pattern NAME = Pattern.compile("[\\w-][\\w.-]*");
    private static final long REFRESH_SECONDS = 3600;
    private static final long RETRY_SECONDS = 600;
    private static final long EXPIRE_SECONDS = 86_400;

    /** A record, with those for the additional section. */
    record Item(Record answer, List<Record> additional) {
        Item(Record answer) {
            this(answer, List.of());
        }
    }

    static boolean asksFor(Record question, int type) {
        return question.getType() == type || question.getType() == Type.ANY;
    }

    /** The addresses among these hosts that the question asks for. */
    static Stream<Item> addresses(Record question, long ttl, Stream<String> hosts) {
        return hosts.distinct()
                .flatMap(host -> address(question.getName(), ttl, host).stream())
                .filter(each -> asksFor(question, each.getType()))
                .map(Item::new);
    }

    /** Empty for a host name. */
    static Optional<Record> address(Name name, long ttl, String host) {
        return IpAddresses.parse(host)
                .map(ip -> ip instanceof Inet4Address
                        ? new ARecord(name, DClass.IN, ttl, ip)
                        : new AAAARecord(name, DClass.IN, ttl, ip));
    }

    /** Empty if it is too long or malformed, as names in the catalog may be. */
    static Optional<Name> name(String text, Name origin) {
        try {
            return NAME.matcher(text).matches() ? Optional.of(Name.fromString(text, origin)) : Optional.empty();
        } catch (TextParseException _) {
            return Optional.empty();
        }
    }

    /** No server transfers the zone, so its serial never changes. */
    static Record soa(Name zone, Name primary, long ttl) {
        return new SOARecord(
                zone,
                DClass.IN,
                ttl,
                primary,
                name("hostmaster", zone).orElseThrow(),
                1,
                REFRESH_SECONDS,
                RETRY_SECONDS,
                EXPIRE_SECONDS,
                ttl);
    }
}
