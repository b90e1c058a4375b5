package meridian.base;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Pattern;

/** A CIDR block, such as {@code 10.0.0.0/8} or {@code fd00::/8}. */
public record Network(InetAddress first, int bits) {
    /** Matches only address literals, so that parsing never queries DNS. */
    private static final Pattern LITERAL = Pattern.compile("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

    public Network {
        if (bits < 0 || bits > first.getAddress().length * Byte.SIZE) {
            throw new IllegalArgumentException(bits + " bits are too many for " + first.getHostAddress());
        }
    }

    /** Parses an address, with or without a prefix length. */
    public static Network parse(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        if (!LITERAL.matcher(address).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a network: expected one such as 10.0.0.0/8");
        }
        try {
            InetAddress first = InetAddress.getByName(address);
            int all = first.getAddress().length * Byte.SIZE;
            return new Network(first, slash < 0 ? all : Integer.parseInt(text.substring(slash + 1)));
        } catch (UnknownHostException | NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not a network: expected one such as 10.0.0.0/8", e);
        }
    }

    public boolean contains(InetAddress address) {
        byte[] local = first.getAddress();
        byte[] remote = address.getAddress();
        if (local.length != remote.length) {
            return false;
        }
        int whole = bits / Byte.SIZE;
        int mask = (0xff00 >> (bits % Byte.SIZE)) & 0xff;
        return Arrays.equals(local, 0, whole, remote, 0, whole)
                && (mask == 0 || (local[whole] & mask) == (remote[whole] & mask));
    }

    @Override
    public String toString() {
        return first.getHostAddress() + "/" + bits;
    }
}
