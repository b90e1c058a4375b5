package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;

/** Content codings of precompressed files, best first. */
enum Encoding {
    BR(".br"),
    GZIP(".gz");

    private final String suffix;

    Encoding(String suffix) {
        this.suffix = suffix;
    }

    String suffix() {
        return suffix;
    }

    /** Its name in headers. */
    String coding() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A star means every coding that is not named (RFC 9110, 12.5.3). */
    boolean isWantedBy(HttpHeaders headers) {
        boolean others = false;
        for (String header : headers.getAll(HttpHeaderNames.ACCEPT_ENCODING)) {
            for (String element : header.split(",", -1)) {
                String[] parts = element.split(";", -1);
                String coding = parts[0].strip();
                boolean wanted = parts.length < 2 || !isZero(parts[1].strip());
                if (coding.equalsIgnoreCase(coding())) {
                    return wanted;
                }
                others |= coding.equals("*") && wanted;
            }
        }
        return others;
    }

    private static boolean isZero(String quality) {
        return quality.matches("[qQ]\\s*=\\s*0(\\.0*)?");
    }
}
