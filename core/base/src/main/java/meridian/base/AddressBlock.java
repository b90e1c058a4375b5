package meridian.base;

import java.net.InetAddress;

/**
 * Addresses that count as one client: a single IPv4 address, or an IPv6 /64, the minimum that a site is assigned (RFC
 * 6177).
 *
 * @param prefix no IPv6 address in use has enough leading zeros to collide with an IPv4 address
 */
public record AddressBlock(long prefix) {
    /** For clients with an unknown address. */
    public static final AddressBlock UNKNOWN = new AddressBlock(0);

    public static AddressBlock of(InetAddress address) {
        byte[] bytes = address.getAddress();
        long prefix = 0;
        for (int i = 0; i < Math.min(bytes.length, Long.BYTES); i++) {
            prefix = prefix << Byte.SIZE | (bytes[i] & 0xff);
        }
        return new AddressBlock(prefix);
    }

    /** From an address literal; never queries DNS. */
    public static AddressBlock of(String literal) {
        try {
            return of(InetAddress.ofLiteral(literal));
        } catch (IllegalArgumentException _) {
            return UNKNOWN;
        }
    }
}
