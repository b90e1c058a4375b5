package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetAddress;
import java.util.List;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** Allow and deny lists: a request must match all allow lists and no deny list. */
final class Lists implements Check {
    private final Networks allowed;
    private final Networks denied;
    private final GuardConfig config;
    private final Reply address = forbidden("Requests from your address are not accepted here.");
    private final Reply headers = forbidden("Requests like this one are not accepted here.");

    Lists(GuardConfig config) {
        this.config = config;
        this.allowed = new Networks(config.allow());
        this.denied = new Networks(config.deny());
    }

    static boolean areNeededFor(GuardConfig config) {
        return !(config.allow().isEmpty()
                && config.allowHeaders().isEmpty()
                && config.deny().isEmpty()
                && config.denyHeaders().isEmpty());
    }

    private static Reply forbidden(String text) {
        return Reply.of(HttpResponseStatus.FORBIDDEN, text);
    }

    @Override
    public @Nullable Reply refuse(Request request) {
        InetAddress from = request.client().address().getAddress();
        if (denied.contain(from) || !(config.allow().isEmpty() || allowed.contain(from))) {
            return address;
        }
        boolean wanted = config.allowHeaders().isEmpty() || any(config.allowHeaders(), request.headers());
        return wanted && !any(config.denyHeaders(), request.headers()) ? null : headers;
    }

    private static boolean any(List<HeaderRule> rules, HttpHeaders headers) {
        for (int i = 0; i < rules.size(); i++) {
            if (rules.get(i).fits(headers)) {
                return true;
            }
        }
        return false;
    }
}
