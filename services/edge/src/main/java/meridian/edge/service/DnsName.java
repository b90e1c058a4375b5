package meridian.edge.service;

import meridian.base.Address;

/** The name in a DNS query. */
sealed interface DnsName {
    /** The addresses of a host, all with one port. */
    record Host(Address address) implements DnsName {}

    /** An SRV record, which also has ports and weights (RFC 2782). */
    record Srv(String name) implements DnsName {}

    static DnsName parse(String text) {
        return text.startsWith("_") ? new Srv(text) : new Host(Address.parse(text));
    }
}
