package meridian.edge.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;

/** Parses headers whose values are comma-separated lists (RFC 9110, 5.6.1). */
public final class HeaderLists {
    private HeaderLists() {}

    /** The non-empty members of all lines, without surrounding whitespace. Commas within quotes do not separate. */
    public static List<String> of(HttpHeaders headers, CharSequence name) {
        List<String> members = new ArrayList<>();
        for (String line : headers.getAll(name)) {
            boolean quoted = false;
            int begin = 0;
            for (int i = 0; i < line.length(); i++) {
                char character = line.charAt(i);
                if (quoted && character == '\\') {
                    i++;
                } else if (character == '"') {
                    quoted = !quoted;
                } else if (character == ',' && !quoted) {
                    members.add(line.substring(begin, i).strip());
                    begin = i + 1;
                }
            }
            members.add(line.substring(begin).strip());
        }
        members.removeIf(String::isEmpty);
        return members;
    }
}
