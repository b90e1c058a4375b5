package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/** Refuses requests over the rate limit, and says when to retry. */
final class RateLimit implements Check {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final RateConfig config;
    private final RateLimiter quota;
    private final Clients clients;
    private final String policy;

    RateLimit(RateConfig config, Ports ports) {
        this.config = config;
        this.quota = ports.rateLimiter(config.rate(), config.by() == RateConfig.By.ROUTE ? 1 : config.clientsMax());
        this.clients = new Clients(ports.randomness());
        this.policy = '"' + Kind.written(config.by()) + '"';
    }

    @Override
    public @Nullable Reply refuse(Request request) {
        long wait = quota.take(client(request), request.begun());
        return wait == 0 ? null : refusal(wait);
    }

    private long client(Request request) {
        return switch (config.by()) {
            case ROUTE -> 0;
            case CLIENT -> Clients.number(request.client().address().getAddress());
            case HEADER -> {
                String value = request.headers().get(config.header().orElseThrow());
                yield value == null ? Clients.number(request.client().address().getAddress()) : clients.number(value);
            }
        };
    }

    /** The two fields are those of the IETF's draft "RateLimit header fields for HTTP". */
    private Reply refusal(long wait) {
        Rate rate = config.rate();
        Reply reply = tooMany("Too many requests", wait);
        reply.headers()
                .set(
                        "RateLimit-Policy",
                        policy + ";q=" + rate.count() + ";w=" + rate.per().toSeconds())
                .set("RateLimit", policy + ";r=0;t=" + seconds(wait));
        return reply;
    }

    static Reply tooMany(String what, long wait) {
        long seconds = seconds(wait);
        return Reply.of(
                        HttpResponseStatus.TOO_MANY_REQUESTS,
                        what + ": try again in " + seconds + (seconds == 1 ? " second." : " seconds."))
                .with(HttpHeaderNames.RETRY_AFTER, seconds);
    }

    private static long seconds(long nanos) {
        return Math.ceilDiv(nanos, SECOND);
    }
}
