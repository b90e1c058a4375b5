package meridian.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.regex.Pattern;
import meridian.base.Address;

/** Protection against web pages that use a port through the user's browser. */
public final class CrossSite {
    private static final Pattern LOOPBACK = Pattern.compile("127(\\.[0-9]{1,3}){3}");

    private CrossSite() {}

    /**
     * A browser sends the origin of a cross-origin request, but not of a same-origin one. That host name may be
     * anything: its owner can point it to this machine (DNS rebinding). So without client certificates, only names that
     * cannot belong to others are accepted.
     */
    public static boolean isFromAnotherSite(HttpHeaders headers, boolean onLoopback) {
        String host = headers.get(HttpHeaderNames.HOST, "");
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        // Another site's page cannot add the gateway's header without a preflight request, which lacks it.
        String own = headers.get(AdminRequest.VIA_GATEWAY, host).replaceFirst(".* ", "");
        boolean isForeignPage =
                origin != null && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(own);
        return isForeignPage || isWithinAnotherPage(headers) || (onLoopback && !host.isEmpty() && !isThisMachine(host));
    }

    /** Embedded resources and frames come without an origin. Following a link to here is allowed. */
    private static boolean isWithinAnotherPage(HttpHeaders headers) {
        String site = headers.get("sec-fetch-site", "none");
        return site.endsWith("-site") && !headers.get("sec-fetch-mode", "").equals("navigate");
    }

    private static boolean isThisMachine(String host) {
        try {
            String name = Address.parse(host, 0).host();
            return name.equalsIgnoreCase("localhost")
                    || name.equals("::1")
                    || LOOPBACK.matcher(name).matches();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
