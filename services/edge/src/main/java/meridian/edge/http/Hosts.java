package meridian.edge.http;

import io.netty.util.NetUtil;

/** Strict validation of host names and addresses. */
final class Hosts {
    private static final int PORT_DIGITS_MAX = 5;
    private static final boolean[] IN_NAMES = new boolean[128];

    static {
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~"
                .chars()
                .forEach(character -> IN_NAMES[character] = true);
    }

    private Hosts() {}

    /** With or without a port. Empty is valid too: a client sends that if it has no host name. */
    static boolean isValid(CharSequence authority) {
        if (!authority.isEmpty() && authority.charAt(0) == '[') {
            String text = authority.toString();
            int end = text.indexOf(']');
            return end > 0 && NetUtil.isValidIpV6Address(text.substring(1, end)) && isPort(text, end + 1);
        }
        int at = 0;
        while (at < authority.length() && isInNames(authority.charAt(at))) {
            at++;
        }
        return isPort(authority, at) && (at > 0 || authority.isEmpty());
    }

    private static boolean isInNames(char character) {
        return character < IN_NAMES.length && IN_NAMES[character];
    }

    private static boolean isPort(CharSequence authority, int colon) {
        if (colon == authority.length()) {
            return true;
        }
        int digits = authority.length() - colon - 1;
        if (authority.charAt(colon) != ':' || digits > PORT_DIGITS_MAX) {
            return false;
        }
        for (int i = colon + 1; i < authority.length(); i++) {
            if (authority.charAt(i) < '0' || authority.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }
}
