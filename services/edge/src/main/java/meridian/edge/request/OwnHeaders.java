package meridian.edge.request;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Headers that only the gateway may set for origins. They also match with underscores for dashes, which many origins,
 * such as CGI, cannot distinguish.
 */
public final class OwnHeaders {
    private final List<AsciiString> names;

    /** A bit for each name length, which rules out most other headers cheaply. */
    private final long lengths;

    public OwnHeaders(Collection<? extends CharSequence> names) {
        this.names = names.stream().map(AsciiString::of).toList();
        this.lengths = this.names.stream().mapToLong(name -> bit(name.length())).reduce(0, (all, bit) -> all | bit);
    }

    /** Lengths from 64 on share bits with shorter ones. */
    private static long bit(int length) {
        return 1L << length;
    }

    /** Removes them in all spellings. */
    public void removeFrom(HttpHeaders headers) {
        find(headers, true).forEach(headers::remove);
    }

    /** Removes only the alternative spellings. */
    public void removeLookalikesFrom(HttpHeaders headers) {
        find(headers, false).forEach(headers::remove);
    }

    /** The names of those that are present, in any spelling. */
    public List<CharSequence> findIn(HttpHeaders headers) {
        return find(headers, true);
    }

    private List<CharSequence> find(HttpHeaders headers, boolean alsoExact) {
        if (names.isEmpty()) {
            return List.of();
        }
        List<CharSequence> found = null;
        Iterator<Map.Entry<CharSequence, CharSequence>> each = headers.iteratorCharSequence();
        while (each.hasNext()) {
            CharSequence name = each.next().getKey();
            if ((lengths & bit(name.length())) != 0 && isOwn(name, alsoExact)) {
                found = found == null ? new ArrayList<>(1) : found;
                found.add(name);
            }
        }
        return found == null ? List.of() : found;
    }

    private boolean isOwn(CharSequence name, boolean alsoExact) {
        for (int i = 0; i < names.size(); i++) {
            AsciiString own = names.get(i);
            if (looksLike(own, name)) {
                return alsoExact || !own.contentEqualsIgnoreCase(name);
            }
        }
        return false;
    }

    private static boolean looksLike(AsciiString own, CharSequence name) {
        if (own.length() != name.length()) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if (plain(own.charAt(i)) != plain(name.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static char plain(char character) {
        return character == '_' ? '-' : AsciiString.toLowerCase(character);
    }
}
